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
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.Lease;
import warren.net.IpAddress;

/// Finds the previous address of the container for which Docker requests an address. Thread-safe.
///
/// Docker 29 names the container in the request. Older versions do not, but they hold the
/// container's lock during the request. So a container that can be inspected meanwhile is not the
/// requester. A container that is stopping is locked too. A wrong guess changes only the address of
/// the requester, unless another node admits that address, so such a lease gets the whole timeout.
/// These inspections add about 30 ms to a restart.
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
        Map<String, State> owners = owners(name, leases, granted::contains);
        List<IpAddress> possible = locked(owners, leases);
        return guess(owners, leases).stream()
                .filter(it -> !granted.contains(it) || possible.equals(List.of(it)))
                .toList();
    }

    /// The previous addresses of the containers that the request may be from.
    List<IpAddress> starting(String name, List<Lease> leases) throws IOException {
        return locked(owners(name, leases, _ -> true), leases);
    }

    private static List<IpAddress> locked(Map<String, State> owners, List<Lease> leases) {
        return leases.stream()
                .filter(it -> owners.get(it.owner()) == State.LOCKED)
                .map(Lease::address)
                .toList();
    }

    /// Inspects the owners of the newest leases, unless Docker has named the requester.
    ///
    /// @param needsTimeout whether only the timeout may show that an address's owner is locked
    private Map<String, State> owners(
            String name, List<Lease> leases, Predicate<IpAddress> needsTimeout) throws IOException {
        if (!name.isEmpty()) {
            return Map.of(name, State.LOCKED);
        }
        List<Lease> newest =
                leases.reversed().stream()
                        .filter(it -> !it.owner().isEmpty())
                        .limit(MAX_INSPECTIONS)
                        .toList();
        if (newest.isEmpty()) {
            return Map.of();
        }
        Probe probe = new Probe();
        probe.start(NO_CONTAINER, true);
        newest.forEach(it -> probe.start(it.owner(), needsTimeout.test(it.address())));
        try {
            return probe.finish();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent is stopping");
        }
    }

    /// Concurrent inspections. A container counts as locked if its inspection times out, or if the
    /// daemon answers [#LATER_REQUESTS] first. Both counts restart with each container's response,
    /// so that a busy daemon is not mistaken for a locked container.
    private final class Probe {
        private final BlockingQueue<Map.Entry<String, State>> responses =
                new LinkedBlockingQueue<>();
        private final Map<String, State> states = new HashMap<>();
        private final Set<String> pending = new HashSet<>();

        /// The pending containers that only the timeout may show to be locked.
        private final Set<String> awaited = new HashSet<>();

        void start(String container, boolean needsTimeout) {
            if (needsTimeout) {
                awaited.add(container);
            }
            if (pending.add(container)) {
                states.put(container, State.LOCKED);
                background.execute(() -> responses.add(Map.entry(container, inspect(container))));
            }
        }

        Map<String, State> finish() throws InterruptedException {
            while (!awaited.isEmpty()) {
                if (!receive(timeout)) {
                    return states;
                }
            }
            int later = 0;
            while (!pending.isEmpty() && later < LATER_REQUESTS) {
                if (receive(REQUEST_PAUSE)) {
                    later = 0;
                } else {
                    State _ = inspect(NO_CONTAINER);
                    later++;
                }
            }
            return states;
        }

        /// Returns false if no response arrives in time.
        private boolean receive(Duration wait) throws InterruptedException {
            Map.Entry<String, State> response =
                    responses.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
            if (response != null) {
                states.put(response.getKey(), response.getValue());
                pending.remove(response.getKey());
                awaited.remove(response.getKey());
            }
            return response != null;
        }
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
