// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.NodeCore;
import warren.agent.membership.feature.Registry;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.NetworkReplica;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.node.Member;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WorkerLimits;
import warren.control.Diagnosis;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.NodeRef;
import warren.control.Outcome;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.net.IpAddress;

/// Implements `warren network`. Thread-safe. Changes are serialized, so that two requests do not
/// pick the same subnet.
public final class NamedNetworks implements Feature {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Host host;
    private final OverlayNetwork overlay;
    private final GossipLoop gossip;
    private final NetworkReplica replica;
    private final DockerEngine docker;
    private final Supplier<List<IpAddress>> attached;

    public NamedNetworks(NodeCore core, DockerEngine docker) {
        this.host = core.host();
        this.overlay = core.cluster().network();
        this.gossip = core.gossip();
        this.replica = gossip.networks();
        this.docker = docker;
        this.attached = () -> core.map().get().local().attachedAddresses();
    }

    @Override
    public void register(Registry registry) {
        registry.addRoute(Routes.NETWORKS, _ -> list());
        registry.addRoute(Routes.CREATE_NETWORK, this::create);
        registry.addRoute(Routes.REMOVE_NETWORK, this::remove);
        registry.addRoute(Routes.REMOVE_NETWORK_IF_NEEDED, this::removeIfNeeded);
        registry.addFindings(Check.CONTAINERS, this::problems);
    }

    private NetworkReport list() {
        return report(replica.table().definitions().stream().map(this::describe).toList());
    }

    /// Idempotent. If Docker is enabled on this node, the network exists in Docker when this method
    /// returns.
    private synchronized Outcome<NetworkReport> create(NetworkRequest request) throws IOException {
        String name = validName(request);
        SubnetUsage usage = usage();
        int requested = usage.requested(request);
        NetworkEntry before = usage.table().get(name);
        if (!(before instanceof Definition existing)) {
            refuseOtherCase(name);
            refuseSuffixOfDevices(name);
            replica.define(name, usage.choose(request), request.internal());
        } else if (existing.internal() != request.internal()
                || (requested != 0 && requested != existing.subnet())) {
            throw RefusedException.of(
                    "network " + name + " exists with other options",
                    "it has --subnet "
                            + existing.prefix(overlay)
                            + (existing.internal() ? " --internal" : "")
                            + "; use the same options, or remove it first");
        }
        docker.reconcileNow();
        NetworkReport.Network created = describe(find(name));
        String problem = created.problem();
        if (problem != null) {
            throw RefusedException.of(
                    "network " + name + " is defined, but not usable on this node", problem);
        }
        return new Outcome<>(report(List.of(created)), !(before instanceof Definition));
    }

    /// `NAME.NETWORK` would also be the name of a worker's device.
    private void refuseSuffixOfDevices(String name) throws RefusedException {
        for (Member member : gossip.view().members()) {
            WorkerLimits limits = member.record().content().limits();
            if (limits != null && name.equalsIgnoreCase(limits.devices())) {
                throw RefusedException.of(
                        "the names of the devices of "
                                + member.record().name()
                                + " end with ."
                                + limits.devices(),
                        "choose another name");
            }
        }
    }

    /// DNS ignores case, so `NAME.NETWORK` would be ambiguous.
    private void refuseOtherCase(String name) throws RefusedException {
        for (Definition other : replica.table().definitions()) {
            if (other.name().equalsIgnoreCase(name)) {
                throw RefusedException.of(
                        name + " differs only in case from network " + other.name(),
                        "choose another name");
            }
        }
    }

    private synchronized Outcome<NetworkReport> removeIfNeeded(NetworkRequest request)
            throws IOException {
        String name = validName(request);
        return usage().table().get(name) instanceof Definition
                ? Outcome.changed(remove(request))
                : Outcome.unchanged(report(List.of()));
    }

    private synchronized NetworkReport remove(NetworkRequest request) throws IOException {
        String name = validName(request);
        SubnetUsage usage = usage();
        Definition network = find(name);
        List<String> users = usage.nodesWithContainers(network.subnet());
        // After a conflict, the containers on the subnet may belong to the other network.
        if (!users.isEmpty() && usage.table().conflict(network) == null) {
            throw RefusedException.of(
                    "network "
                            + name
                            + " has containers, devices or exposed machines on "
                            + String.join(", ", users),
                    "stop, disconnect or remove them; if a node is gone for good, run `warren forget NODE`");
        }
        replica.remove(name);
        docker.reconcileNow();
        return report(List.of(describe(network, docker.networkProblems().get(name))));
    }

    private List<Diagnosis> problems() {
        return Stream.concat(
                        replica.table().definitions().stream()
                                .map(this::conflict)
                                .filter(Objects::nonNull),
                        docker.networkProblems().values().stream())
                .toList();
    }

    private static String validName(NetworkRequest request) throws RefusedException {
        if (!NetworkEntry.isName(request.name())) {
            throw RefusedException.of(
                    "the network name is invalid or reserved",
                    "use up to 63 letters and digits, with dots, dashes or underscores between them");
        }
        return request.name();
    }

    private Definition find(String name) throws RefusedException {
        if (replica.table().get(name) instanceof Definition network) {
            return network;
        }
        throw RefusedException.of("there is no network named " + name, "see `warren network list`");
    }

    /// Waits for the first sync after a start, so that decisions are not based on stale data.
    private SubnetUsage usage() throws IOException {
        host.await(gossip.names()::isCurrent, POLL_NANOS, CATCH_UP_NANOS);
        if (Thread.currentThread().isInterrupted()) {
            throw new IOException("the agent is stopping");
        }
        List<LocalNetwork> local = docker.localNetworks();
        return new SubnetUsage(
                overlay,
                replica.table(),
                gossip.view(),
                gossip.names().all(),
                attached.get(),
                local);
    }

    private @Nullable Diagnosis conflict(Definition network) {
        Definition owner = replica.table().conflict(network);
        return owner == null
                ? null
                : DockerProblems.disabled(network, owner.name(), network.prefix(overlay));
    }

    private NetworkReport.Network describe(Definition network) {
        Diagnosis conflict = conflict(network);
        return describe(
                network,
                conflict != null ? conflict : docker.networkProblems().get(network.name()));
    }

    private NetworkReport.Network describe(Definition network, @Nullable Diagnosis problem) {
        return new NetworkReport.Network(
                network.name(),
                network.prefix(overlay).toString(),
                network.internal(),
                problem == null ? null : problem.line());
    }

    private NetworkReport report(List<NetworkReport.Network> networks) {
        return new NetworkReport(
                networks,
                gossip.view().listed().stream()
                        .map(Member::record)
                        .filter(NodeRecord::isTooOld)
                        .map(record -> new NodeRef(record.name(), record.id().toString()))
                        .toList());
    }
}
