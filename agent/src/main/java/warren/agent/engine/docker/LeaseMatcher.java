// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.Lease;
import warren.net.IpAddress;

/// Finds the previous address of the container for which Docker requests an address. Thread-safe.
///
/// Docker 29 names the container in the request. Older versions do not, but they hold the
/// container's lock during the request. So a container that can be inspected meanwhile is not the
/// requester. A wrong guess among the remaining containers only changes the requester's address.
record LeaseMatcher(DockerApi docker, Executor background, Duration timeout) {
    static final Duration INSPECT_TIMEOUT = Duration.ofMillis(200);
    private static final int MAX_INSPECTIONS = 32;

    /// An invalid container name. Inspecting this name shows whether the API responds at all.
    private static final String NO_CONTAINER = "-";

    /// A container counts as locked once the daemon has answered this many later requests.
    private static final int LATER_REQUESTS = 10;

    private static final Duration REQUEST_PAUSE = Duration.ofMillis(2);

    private enum State {
        LOCKED,
        RUNNING,
        STOPPED
    }

    /// The addresses to try, best first.
    ///
    /// @param leases oldest first, which is also the likeliest order of concurrent restarts
    private static List<IpAddress> guess(Map<String, State> owners, List<Lease> leases) {
        // A starting daemon answers nothing, and restarts the containers that stopped last.
        List<Lease> ordered = owners.get(NO_CONTAINER) == State.LOCKED ? leases.reversed() : leases;
        List<IpAddress> addresses = new ArrayList<>(locked(owners, ordered));
        // If a lease's owner is already running, it took another container's address. Offering its
        // old address completes the swap, so that a service keeps the same set of addresses.
        for (Lease lease : leases.reversed()) {
            if (lease.owner().isEmpty() || owners.get(lease.owner()) == State.RUNNING) {
                addresses.add(lease.address());
            }
        }
        return addresses;
    }

    /// Like [#guess], but offers a granted address only if the request is certainly from the
    /// container that last had the address. Any other container would be quarantined at that
    /// address.
    ///
    /// @param name the container's name; empty if Docker sent none
    List<IpAddress> match(String name, List<Lease> leases, Set<IpAddress> granted)
            throws IOException {
        Map<String, State> owners = owners(name, leases);
        List<IpAddress> possible = locked(owners, leases);
        return guess(owners, leases).stream()
                .filter(it -> !granted.contains(it) || possible.equals(List.of(it)))
                .toList();
    }

    /// The previous addresses of the containers that the request may be from.
    List<IpAddress> starting(String name, List<Lease> leases) throws IOException {
        return locked(owners(name, leases), leases);
    }

    private static List<IpAddress> locked(Map<String, State> owners, List<Lease> leases) {
        return leases.stream()
                .filter(it -> owners.get(it.owner()) == State.LOCKED)
                .map(Lease::address)
                .toList();
    }

    private Map<String, State> owners(String name, List<Lease> leases) throws IOException {
        return name.isEmpty() ? probe(leases) : Map.of(name, State.LOCKED);
    }

    /// Inspects the owners of the newest leases. An owner counts as locked if its inspection times
    /// out, or if the daemon answers [#LATER_REQUESTS] first. Both counts restart with each owner's
    /// response, so that a busy daemon is not mistaken for a locked container.
    private Map<String, State> probe(List<Lease> leases) throws IOException {
        Map<String, State> owners = new HashMap<>();
        leases.reversed().stream()
                .map(Lease::owner)
                .filter(owner -> !owner.isEmpty())
                .limit(MAX_INSPECTIONS)
                .forEach(owner -> owners.put(owner, State.LOCKED));
        if (!owners.isEmpty()) {
            owners.put(NO_CONTAINER, State.LOCKED);
        }
        BlockingQueue<Map.Entry<String, State>> responses = new LinkedBlockingQueue<>();
        for (String owner : owners.keySet()) {
            background.execute(() -> responses.add(Map.entry(owner, inspect(owner))));
        }
        Set<String> pending = new HashSet<>(owners.keySet());
        try {
            for (int later = 0; !pending.isEmpty() && later < LATER_REQUESTS; ) {
                Map.Entry<String, State> response =
                        responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
                if (response == null) {
                    break;
                }
                boolean isFirst = pending.remove(response.getKey());
                if (isFirst) {
                    owners.put(response.getKey(), response.getValue());
                }
                later = isFirst ? 0 : later + 1;
                if (response.equals(Map.entry(NO_CONTAINER, State.STOPPED)) && !pending.isEmpty()) {
                    background.execute(
                            () -> {
                                LockSupport.parkNanos(REQUEST_PAUSE.toNanos());
                                responses.add(Map.entry(NO_CONTAINER, inspect(NO_CONTAINER)));
                            });
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent is stopping");
        }
        return owners;
    }

    private State inspect(String container) {
        try {
            JsonNode body = docker.get("/containers/" + container + "/json").body();
            return body.at("/State/Status").stringValue("").equals("running")
                    ? State.RUNNING
                    : State.STOPPED;
        } catch (IOException _) {
            return State.LOCKED;
        }
    }
}
