// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ClientNames;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.policy.WorkerPolicy;
import warren.net.IpAddress;

/// Tells the resolver when an access rule is in force for a local container, so that a client that
/// connects by name does not send before it is admitted. Each pair of client and target waits
/// once. A thread runs only while a pair waits. Thread-safe.
public final class AdmissionGate {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// How long to wait for an agent that does not reply, because it is stopped or too old.
    /// Admission usually takes 60 to 100 ms.
    private static final long SILENT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// How long to wait for an admission that is known to be under way.
    private static final long PENDING_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// @param client the name under which the client is attached
    private record Pair(String client, IpAddress target) {}

    private static final class Wait {
        final IpAddress client;
        final AdmissionMessage.Query query;
        final long startNanos;
        final CompletableFuture<Boolean> done = new CompletableFuture<>();
        volatile long limitNanos = SILENT_NANOS;

        Wait(IpAddress client, AdmissionMessage.Query query, long startNanos) {
            this.client = client;
            this.query = query;
            this.startNanos = startNanos;
        }
    }

    private final Host host;
    private final LiveMap map;
    private final AgentSocket socket;
    private final Supplier<Admissions> inForce;
    private final Supplier<ServiceDirectory> services;
    private final Map<Pair, CompletableFuture<?>> results = new ConcurrentHashMap<>();

    /// By the number of their query. Guarded by `this`. The polling thread runs until it is empty.
    private final Map<Long, Wait> waits = new HashMap<>();

    public AdmissionGate(
            Host host,
            LiveMap map,
            AgentSocket socket,
            Supplier<Admissions> inForce,
            Supplier<ServiceDirectory> services) {
        this.services = services;
        this.host = host;
        this.map = map;
        this.socket = socket;
        this.inForce = inForce;
        socket.subscribe(AdmissionMessage::parse, AdmissionMessage::input, this::receive);
    }

    /// Completes once the target's rule admits the client or turns out not to list it, or after a
    /// time limit. Does not block.
    public CompletableFuture<?> await(Container client, IpAddress target) {
        return results.computeIfAbsent(new Pair(client.name(), target), _ -> start(client, target));
    }

    /// Forgets the pairs of which a container is gone, so that its successor waits again.
    void prune(Supplier<List<IpAddress>> withRules) {
        if (!results.isEmpty()) {
            Set<IpAddress> targets = Set.copyOf(withRules.get());
            Set<String> clients =
                    map.get().local().containers().stream()
                            .map(Container::name)
                            .collect(Collectors.toSet());
            results.keySet()
                    .removeIf(it -> !clients.contains(it.client) || !targets.contains(it.target));
        }
    }

    private synchronized CompletableFuture<?> start(Container client, IpAddress target) {
        Set<NamedAddress> names =
                ClientNames.of(client.names()).stream()
                        .map(it -> new NamedAddress(it, client.address()))
                        .collect(Collectors.toSet());
        var query = new AdmissionMessage.Query(host.random().nextLong(), target, names);
        Wait wait = new Wait(client.address(), query, host.nanoTime());
        if (waits.isEmpty()) {
            host.start("admission", this::pollAll);
        }
        waits.put(query.number(), wait);
        return wait.done;
    }

    private void pollAll() {
        for (List<Wait> open = unfinished(); !open.isEmpty(); open = unfinished()) {
            open.forEach(this::poll);
            host.await(() -> false, POLL_NANOS, POLL_NANOS);
        }
    }

    private synchronized List<Wait> unfinished() {
        waits.values().removeIf(it -> it.done.isDone());
        return List.copyOf(waits.values());
    }

    private synchronized @Nullable Wait find(long number) {
        return waits.get(number);
    }

    private void poll(Wait wait) {
        NetworkMap now = map.get();
        NodeId id = now.owner(wait.query.target());
        Member node = id == null ? null : now.member(id);
        if (host.nanoTime() - wait.startNanos >= wait.limitNanos
                || (node != null && node.state() == MemberState.DEAD)) {
            wait.done.complete(false);
        } else if (node == null) {
            update(wait, isPending(wait.query));
        } else {
            socket.send(node.address(), wait.query.encode());
        }
    }

    private static void update(Wait wait, boolean pending) {
        if (pending) {
            wait.limitNanos = PENDING_NANOS;
        } else {
            wait.done.complete(true);
        }
    }

    private boolean isPending(AdmissionMessage.Query query) {
        Restricted target = map.get().restricted(query.target());
        return target != null
                && query.client().stream()
                        .anyMatch(
                                it ->
                                        inForce.get()
                                                .isPending(
                                                        target,
                                                        it,
                                                        map.get().cluster().network(),
                                                        services.get()));
    }

    private void receive(Member sender, AdmissionMessage message) {
        switch (message) {
            case AdmissionMessage.Query query -> {
                if (WorkerPolicy.mayUse(sender.record(), query.target())) {
                    socket.send(
                            sender.address(),
                            new AdmissionMessage.Reply(query.number(), isPending(query)).encode());
                }
            }
            case AdmissionMessage.Reply reply -> {
                Wait wait = find(reply.number());
                if (wait != null) {
                    // A restarted client is quarantined until this node's ruleset has its names.
                    List<IpAddress> quarantined = inForce.get().filters().quarantined();
                    update(wait, reply.pending() || quarantined.contains(wait.client));
                }
            }
        }
    }
}
