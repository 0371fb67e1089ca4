// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Loop;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.MembersView;
import warren.agent.naming.discovery.Announcements.Announced;
import warren.agent.naming.discovery.Announcements.Source;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;

/// Keeps the [Listing] current on a node that serves discovery. The private methods run on the
/// loop `discovery`; the others are thread-safe.
@SuppressWarnings("ReferenceEquality") // each input is replaced when it changes
final class DiscoveryLoop {
    /// New names wake the loop at once. It polls for nodes that become unreachable.
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// The shortest pause between two updates, each of which visits every container.
    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long PRUNE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// A node that has sent no description for this long is reported, and no longer waited for.
    private static final Duration OVERDUE = Duration.ofSeconds(5);

    private final NodeCore core;
    private final OwnDescriptions own;
    private final Loop loop;
    private final DescriptionStore store;
    private final DescriptionFetcher fetcher = new DescriptionFetcher(this::send);
    private final Announcements announcements = new Announcements();

    /// The socket for all served networks, followed by a socket for each of them.
    private final List<DiscoverySocket> sockets = new ArrayList<>();

    private volatile List<Diagnosis> problems = List.of();
    private List<Source> sources = List.of();
    private @Nullable MembersView members;
    private boolean storeChanged;
    private boolean caughtUp;
    private long lastRunNanos;
    private long prunedNanos;
    private long startNanos;

    DiscoveryLoop(NodeCore core, List<String> networks, OwnDescriptions own) {
        this.core = core;
        this.own = own;
        this.store = new DescriptionStore(core.files().directory());
        Path run = core.config().runDirectory();
        sockets.add(new DiscoverySocket(run.resolve("discovery"), networks, core.host()));
        for (String network : networks) {
            sockets.add(
                    new DiscoverySocket(
                            run.resolve("discovery-" + network), List.of(network), core.host()));
        }
        this.loop = core.host().loop("discovery", this::run);
    }

    void start() {
        store.load();
        lastRunNanos = core.host().nanoTime();
        prunedNanos = lastRunNanos;
        startNanos = lastRunNanos;
        core.gossip().names().onChange(() -> loop.offer(this::runSoon));
        loop.start();
    }

    void receive(NodeId from, DescriptionMessage.Piece piece) {
        loop.offer(() -> addPiece(from, piece));
    }

    @Nullable EncodedDescription description(ContainerKey key) {
        return store.get(key);
    }

    List<Diagnosis> problems() {
        return problems;
    }

    void stop() {
        loop.stop(Loop.TIMEOUT);
        // In parallel, because each socket waits for its clients.
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            sockets.forEach(socket -> threads.execute(socket::close));
        }
        if (!loop.isRunning()) {
            store.unsaved().forEach(store::save);
        }
    }

    private void runSoon() {
        loop.dueBy(lastRunNanos + BATCH_NANOS);
    }

    private void send(NodeId node, DescriptionMessage.Request request) {
        if (node.equals(core.self())) {
            Optional.ofNullable(own.answer(request)).ifPresent(piece -> receive(node, piece));
        } else {
            core.socket().send(NodeAddress.of(core.cluster().id(), node), request.encode());
        }
    }

    private void addPiece(NodeId from, DescriptionMessage.Piece piece) {
        long nowNanos = core.host().nanoTime();
        EncodedDescription description = fetcher.receive(from, piece, nowNanos);
        if (description != null) {
            store.put(from, description);
            storeChanged = true;
            runSoon();
        }
        fetch(nowNanos);
    }

    private void fetch(long nowNanos) {
        if (!store.isFull()) {
            fetcher.poll(nowNanos);
        }
    }

    private long run(long nowNanos) {
        boolean namesCurrent = core.gossip().names().isCurrent();
        NetworkMap map = core.map().get();
        update(map, nowNanos);
        fetch(nowNanos);
        Map<NodeId, Duration> waits = fetcher.waits(nowNanos);
        Set<NodeId> sending = new HashSet<>();
        Set<NodeId> overdue = new HashSet<>();
        waits.forEach((node, wait) -> (wait.compareTo(OVERDUE) < 0 ? sending : overdue).add(node));

        // Proxies keep their routes while the socket is closed, but drop those that a list lacks.
        caughtUp =
                caughtUp
                        || nowNanos - startNanos >= NetworkMap.CATCH_UP.toNanos()
                        || (namesCurrent && sending.isEmpty() && !hasSuspects(map));
        if (caughtUp) {
            List<Diagnosis> failures =
                    sockets.stream().flatMap(it -> Stream.ofNullable(it.listen())).toList();
            problems =
                    Stream.of(
                                    failures.isEmpty() ? null : failures.getFirst(),
                                    incomplete(overdue, map),
                                    DiscoveryProblems.stale(listing().unreachable()))
                            .flatMap(Stream::ofNullable)
                            .toList();
            prune(map, nowNanos);
        }
        // One file at a time, so that a slow disk delays events as little as possible.
        Optional<NodeId> unsaved =
                store.unsaved().stream().filter(it -> !sending.contains(it)).findFirst();
        unsaved.ifPresent(store::save);
        lastRunNanos = core.host().nanoTime();
        return lastRunNanos + (unsaved.isPresent() || !caughtUp ? BATCH_NANOS : POLL_NANOS);
    }

    /// After a start, a dead node is only suspect for a few seconds. Listing its containers
    /// meanwhile would make the proxy send requests to them again.
    private boolean hasSuspects(NetworkMap map) {
        return served(map, it -> map.isSuspect(it.key().node())).findAny().isPresent();
    }

    private void update(NetworkMap map, long nowNanos) {
        Listing before = listing();
        var networks =
                new ServedNetworks(before.networks().names(), core.gossip().networks().table());
        List<Source> next = announcements.read(map, core.gossip().names().all());
        if (!storeChanged
                && map.view() == members
                && next.equals(sources)
                && networks.equals(before.networks())) {
            return;
        }
        storeChanged = false;
        members = map.view();
        sources = next;
        Map<List<String>, Listing> byNetworks = new HashMap<>();
        for (DiscoverySocket socket : sockets) {
            socket.show(
                    byNetworks.computeIfAbsent(
                            socket.listing().networks().names(),
                            names ->
                                    Listing.of(
                                            new ServedNetworks(names, networks.table()),
                                            sources,
                                            map,
                                            store)));
        }
        fetcher.want(
                served(map, this::isMissing)
                        .collect(Collectors.toMap(Announced::key, Announced::hash)),
                nowNanos);
    }

    /// The containers on all served networks.
    private Listing listing() {
        return sockets.getFirst().listing();
    }

    private boolean isMissing(Announced container) {
        EncodedDescription held = store.get(container.key());
        return held == null || held.hash() != container.hash();
    }

    /// The announced containers that meet a condition and are on a served network.
    private Stream<Announced> served(NetworkMap map, Predicate<Announced> condition) {
        return sources.stream()
                .flatMap(it -> it.containers().stream())
                .filter(condition)
                .filter(it -> !listing().networks().addressesOf(it, map).isEmpty());
    }

    private void prune(NetworkMap map, long nowNanos) {
        if (nowNanos - prunedNanos >= PRUNE_NANOS) {
            prunedNanos = nowNanos;
            store.retain(served(map, _ -> true).map(Announced::key).collect(Collectors.toSet()));
        }
    }

    private @Nullable Diagnosis incomplete(Set<NodeId> nodes, NetworkMap map) {
        if (nodes.isEmpty()) {
            return null;
        }
        List<String> names =
                nodes.stream()
                        .map(it -> it.equals(core.self()) ? map.own().name() : map.name(it))
                        .toList();
        return DiscoveryProblems.incomplete(names, store.isFull());
    }
}
