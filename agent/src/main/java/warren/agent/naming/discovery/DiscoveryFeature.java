// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.container.Container;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;
import warren.control.Diagnosis;
import warren.control.Routes;
import warren.control.SharedContainer;
import warren.net.IpAddress;

/// Answers other nodes' requests for descriptions and, with the setting `discovery`, serves the
/// API. Without that setting it has no thread, socket or file. Thread-safe.
public final class DiscoveryFeature implements Feature, AutoCloseable {
    private static final Logger LOG = System.getLogger(DiscoveryFeature.class.getName());

    private final NodeCore core;
    private final OwnDescriptions own = new OwnDescriptions();
    private final @Nullable DiscoveryLoop loop;

    public DiscoveryFeature(NodeCore core) {
        this.core = core;
        List<String> networks = core.config().get(Settings.DISCOVERY);
        this.loop = networks.isEmpty() ? null : new DiscoveryLoop(core, networks, own);
        core.socket()
                .subscribe(DescriptionMessage::parse, DescriptionMessage::input, this::receive);
    }

    public OwnDescriptions own() {
        return own;
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.SHARED, _ -> shared());
        if (loop != null) {
            registry.addFindings(Check.CONTAINERS, loop::problems);
        } else if (!WorkerPolicy.mayShare(core.saved().own())) {
            registry.addFinding(Check.CONTAINERS, this::ignoredLabels);
        }
    }

    /// Without a proxy of its own, nothing reads the labels of a worker that may not share them.
    private @Nullable Diagnosis ignoredLabels() {
        NetworkMap map = core.map().get();
        List<String> shared =
                map.local().containers().stream()
                        .filter(it -> !it.names().availability().shares().isEmpty())
                        .map(Container::title)
                        .distinct()
                        .sorted()
                        .toList();
        return shared.isEmpty()
                ? null
                : DiscoveryProblems.notSharedByWorker(map.own().name(), shared);
    }

    public void start() {
        if (loop != null) {
            loop.start();
            return;
        }
        try {
            core.files().directory().deleteSubdirectory(NodeFiles.DESCRIPTIONS);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot delete the saved descriptions reason={0}", e.toString());
        }
    }

    private void receive(Member sender, DescriptionMessage message) {
        if (!sender.state().isListed()) {
            return;
        }
        if (message instanceof DescriptionMessage.Request request) {
            Optional.ofNullable(mayRead(sender.record(), request.id()) ? own.answer(request) : null)
                    .ifPresent(piece -> core.socket().send(sender.address(), piece.encode()));
        } else if (message instanceof DescriptionMessage.Piece piece && loop != null) {
            loop.receive(sender.id(), piece);
        }
    }

    /// A worker reads only the labels of containers on its networks.
    private boolean mayRead(NodeRecord sender, String shortId) {
        return !sender.isWorker()
                || core.map().get().local().containers().stream()
                        .filter(it -> WorkerPolicy.mayUse(sender, it.address()))
                        .flatMap(it -> it.names().availability().shares().stream())
                        .anyMatch(it -> it.id().equals(shortId));
    }

    private List<SharedContainer> shared() {
        NetworkMap map = core.map().get();
        return new Announcements()
                .read(map, core.gossip().names().all()).stream()
                        .flatMap(source -> source.containers().stream())
                        .flatMap(
                                container ->
                                        container.ownedAddresses(map).stream()
                                                .map(address -> describe(container.key(), address)))
                        .toList();
    }

    private SharedContainer describe(ContainerKey key, IpAddress address) {
        Optional<Description> known =
                Optional.ofNullable(description(key)).map(EncodedDescription::decode);
        return new SharedContainer(
                key.node().toString(),
                address.toString(),
                key.id(),
                known.map(it -> it.share().prefixes()).orElse(List.of()),
                known.map(it -> List.copyOf(it.labels().keySet())).orElse(List.of()),
                known.map(Description::variableNames).orElse(List.of()));
    }

    private @Nullable EncodedDescription description(ContainerKey key) {
        if (key.node().equals(core.self())) {
            return own.get(key.id());
        }
        return loop == null ? null : loop.description(key);
    }

    @Override
    public void close() {
        if (loop != null) {
            loop.stop();
        }
    }
}
