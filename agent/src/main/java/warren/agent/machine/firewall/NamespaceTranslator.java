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
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.SandboxPaths;
import warren.agent.machine.kernel.NodeNetwork;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.ConnectionTable;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Route;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The [AddressTranslator] of a real host. It has no state.
public final class NamespaceTranslator implements AddressTranslator {
    /// Each run of `nft` spends most of its time waiting for an RCU grace period.
    private static final int THREADS = 12;

    private static final int TCP = 6;

    private interface Action {
        void run(Update update, NetworkNamespace namespace) throws IOException;
    }

    @Override
    public @Nullable NamespaceId identify(Path netns) {
        try (NetworkNamespace namespace = NetworkNamespace.open(SandboxPaths.resolve(netns))) {
            return namespace.id();
        } catch (IOException _) {
            return null;
        }
    }

    /// Loads all rules before it moves any flow, because listing a namespace's flows visits the
    /// whole host's table.
    @Override
    public Map<Update, Failure> apply(List<Update> updates) {
        Map<Update, Failure> failures = new HashMap<>();
        inParallel(updates, NamespaceTranslator::configure)
                .forEach((update, reason) -> failures.put(update, new Failure(reason, false)));
        List<Update> withFlows =
                updates.stream()
                        .filter(it -> !it.keepFlows().isEmpty() && !failures.containsKey(it))
                        .toList();
        inParallel(withFlows, NamespaceTranslator::moveFlows)
                .forEach((update, reason) -> failures.put(update, new Failure(reason, true)));
        return failures;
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
        if (update.changed() || !StableRules.isInstalled(namespace)) {
            new StableRules(update.translations()).install(namespace);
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

    /// A UDP flow or a repeated SYN would otherwise keep its conntrack entry, and with it a replica
    /// that is gone.
    private static void moveFlows(Update update, NetworkNamespace namespace) throws IOException {
        try (ConnectionTable table = namespace.run(ConnectionTable::open)) {
            for (Connection flow : table.find(it -> isStale(it, update))) {
                table.delete(flow);
            }
        }
    }

    static boolean isStale(Connection flow, Update update) {
        Set<IpAddress> kept = update.keepFlows().get(flow.destination());
        return kept != null
                && !kept.contains(flow.responder())
                && !(flow.protocol() == TCP && flow.assured());
    }
}
