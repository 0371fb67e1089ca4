// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.SandboxPaths;
import warren.agent.machine.kernel.NodeNetwork;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.ConnectionTable;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Route;
import warren.linux.route.Rtnetlink;
import warren.linux.sockdiag.TcpConnections;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The [AddressTranslator] of a real host. It has no state.
public final class NamespaceTranslator implements AddressTranslator {
    /// An update spends most of its time waiting for an RCU grace period.
    private static final int THREADS = 12;

    private static final int TCP = 6;

    /// The kernel lists flows for one caller at a time, and the other callers spin meanwhile.
    private static final Object LISTING = new Object();

    private interface Action {
        void run(Update update, NetworkNamespace namespace) throws IOException;
    }

    @Override
    public @Nullable Namespace identify(Path netns) {
        try (NetworkNamespace namespace = NetworkNamespace.open(SandboxPaths.resolve(netns))) {
            return new Namespace(namespace.id(), namespace.cookie());
        } catch (IOException _) {
            return null;
        }
    }

    /// Loads all rules before it moves any flow, because listing a namespace's flows visits the
    /// whole host's table.
    @Override
    public Result apply(List<Update> updates) {
        Map<Update, Failure> failures = new HashMap<>();
        inParallel(updates, NamespaceTranslator::configure)
                .forEach((update, reason) -> failures.put(update, new Failure(reason, false)));
        List<Update> withFlows =
                updates.stream()
                        .filter(it -> !it.keepFlows().isEmpty() && !failures.containsKey(it))
                        .toList();
        Set<Update> unfinished = ConcurrentHashMap.newKeySet();
        inParallel(
                        withFlows,
                        (update, namespace) -> {
                            if (!moveFlows(update, namespace)) {
                                unfinished.add(update);
                            }
                        })
                .forEach((update, reason) -> failures.put(update, new Failure(reason, true)));
        return new Result(failures, unfinished);
    }

    /// Returns the reason for each failure.
    private static Map<Update, String> inParallel(List<Update> updates, Action step) {
        Map<Update, String> failures = new ConcurrentHashMap<>();
        try (ExecutorService threads =
                Executors.newFixedThreadPool(
                        THREADS, Thread.ofPlatform().name("stable-update").daemon().factory())) {
            for (Update update : updates) {
                threads.execute(
                        () -> {
                            try (NetworkNamespace namespace = update.container().openNamespace()) {
                                step.run(update, namespace);
                            } catch (IOException | RuntimeException e) {
                                failures.put(update, String.valueOf(e.getMessage()));
                            }
                        });
            }
        }
        return failures;
    }

    private static void configure(Update update, NetworkNamespace namespace) throws IOException {
        if (update.translations().isEmpty()) {
            StableRules.remove(namespace); // the routes have gone with the links
            return;
        }
        var rules = new StableRules(update.translations());
        try (Nftables nftables = namespace.run(Nftables::open)) {
            boolean installs =
                    update.change() == Change.ADDRESSES || !StableRules.isInstalled(nftables);
            if (installs) {
                rules.install(Nft.SYSTEM, namespace);
            }
            if (installs || update.change() == Change.REPLICAS) {
                rules.setReplicas(nftables);
            }
        }
        addRoutes(update.translations(), namespace);
    }

    /// A container on an internal network has no default route.
    private static void addRoutes(
            List<StableRules.Translation> translations, NetworkNamespace namespace)
            throws IOException {
        try (Rtnetlink inside = Rtnetlink.open(namespace)) {
            List<AssignedAddress> addresses = inside.addresses();
            for (StableRules.Translation each : translations) {
                AssignedAddress source =
                        addresses.stream()
                                .filter(it -> it.address().equals(each.source()))
                                .findFirst()
                                .orElseThrow(
                                        () ->
                                                new IOException(
                                                        "the container lacks its address "
                                                                + each.source()));
                inside.routeReplace(
                        Route.to(IpPrefix.of(each.address()))
                                .viaOnlink(NodeNetwork.GATEWAY_IPV4)
                                .dev(source.link())
                                .build());
            }
        }
    }

    /// A UDP flow, a repeated SYN or a new connection from the same port would otherwise keep its
    /// conntrack entry, and with it a replica that is gone.
    ///
    /// @return false if open TCP connections remain
    private static boolean moveFlows(Update update, NetworkNamespace namespace) throws IOException {
        try (ConnectionTable table = namespace.run(ConnectionTable::open)) {
            List<Connection> stale;
            synchronized (LISTING) {
                stale = table.find(it -> isStale(it, update));
            }
            Set<Ends> open =
                    stale.stream().anyMatch(NamespaceTranslator::hasHandshake)
                            ? Ends.of(namespace.run(TcpConnections::list))
                            : Set.of();
            List<Connection> ended = stale.stream().filter(it -> !isOpen(it, open)).toList();
            for (Connection flow : ended) {
                table.delete(flow);
            }
            return ended.size() == stale.size();
        }
    }

    private static boolean hasHandshake(Connection flow) {
        return flow.protocol() == TCP && flow.assured();
    }

    /// What a socket and its flow have in common.
    record Ends(int localPort, IpAddress remote, int remotePort) {
        static Set<Ends> of(List<TcpConnections.Connection> sockets) {
            return sockets.stream()
                    .map(it -> new Ends(it.localPort(), it.remote(), it.remotePort()))
                    .collect(Collectors.toSet());
        }
    }

    /// @param open the connections of the namespace's own sockets
    static boolean isOpen(Connection flow, Set<Ends> open) {
        return hasHandshake(flow)
                && open.contains(
                        new Ends(flow.sourcePort(), flow.destination(), flow.destinationPort()));
    }

    static boolean isStale(Connection flow, Update update) {
        Set<IpAddress> kept = update.keepFlows().get(flow.destination());
        return kept != null && !kept.contains(flow.responder());
    }
}
