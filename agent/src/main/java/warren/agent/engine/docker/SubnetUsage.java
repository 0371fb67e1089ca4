// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.member.MembersView;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.WorkerLimits;
import warren.cluster.policy.WorkerPolicy;
import warren.control.Diagnosis;
import warren.control.NetworkRequest;
import warren.control.RefusedException;
import warren.net.IpAddress;

/// A snapshot of what this node knows about the use of the isolated subnets.
///
/// @param names the container names that other nodes publish
/// @param attached the addresses of this node's containers and devices
/// @param local the networks in this node's Docker
record SubnetUsage(
        OverlayNetwork overlay,
        NetworkTable table,
        MembersView view,
        Map<NodeId, List<NamedAddress>> names,
        List<IpAddress> attached,
        List<LocalNetwork> local) {
    /// The subnet for a new network. A manually created network with the requested name keeps its
    /// subnet.
    int choose(NetworkRequest request) throws RefusedException {
        int requested = requested(request);
        for (LocalNetwork network : local) {
            if (network.name().equals(request.name())) {
                return refuseIfOpenToWorker(adopt(network, requested, request.internal()), request);
            }
        }
        if (requested == 0) {
            // A network that is created again returns to the subnet of its workers.
            for (int subnet = 1; subnet <= NetworkEntry.SUBNETS; subnet++) {
                if (isOfWorkers(subnet)
                        && conflicting(subnet, request) == null
                        && user(subnet) == null) {
                    return subnet;
                }
            }
            String hint = "remove a network, or reuse the subnet of a removed one with --subnet";
            return table.pick(
                            request.name(),
                            subnet ->
                                    user(subnet) == null
                                            && !isClaimed(subnet)
                                            && !isOfWorkers(subnet))
                    .orElseThrow(
                            () -> RefusedException.of("all isolated subnets are in use", hint));
        }
        String user = user(requested);
        if (user != null) {
            throw RefusedException.of(
                    request.subnet() + " is used by " + user, "omit --subnet to get a free one");
        }
        return refuseIfOpenToWorker(requested, request);
    }

    private int refuseIfOpenToWorker(int subnet, NetworkRequest request) throws RefusedException {
        NodeRecord worker = conflicting(subnet, request);
        if (worker != null) {
            throw Diagnosis.of(
                            "the worker "
                                    + worker.name()
                                    + " may use that subnet, but was not invited to "
                                    + request.name())
                    .fix("choose another subnet")
                    .fix("evict the worker", "warren evict " + worker.id())
                    .refusal();
        }
        return subnet;
    }

    /// The number of the requested subnet; 0 if the request names no subnet.
    int requested(NetworkRequest request) throws RefusedException {
        String subnet = request.subnet();
        int number = subnet == null ? 0 : overlay.isolatedNumber(subnet);
        if (overlay.separate() == null || (subnet != null && number == 0)) {
            throw RefusedException.of("no such isolated subnet", overlay.networks());
        }
        return number;
    }

    private int adopt(LocalNetwork network, int requested, boolean internal)
            throws RefusedException {
        if (network.subnet() == 0
                || (requested != 0 && requested != network.subnet())
                || network.internal() != internal
                || table.owner(network.subnet()) != null) {
            throw RefusedException.of(
                    "Docker has a different network named " + network.name(),
                    "choose another name, or remove it with: docker network rm " + network.name());
        }
        return network.subnet();
    }

    /// The names of the nodes with containers on a subnet. Dead nodes count until they are
    /// forgotten: containers outlive their agent.
    List<String> nodesWithContainers(int subnet) {
        List<String> nodes = new ArrayList<>();
        if (attached.stream().anyMatch(it -> contains(subnet, it))) {
            nodes.add(view.own().name());
        }
        for (NodeRecord peer : peers()) {
            if (names.getOrDefault(peer.id(), List.of()).stream()
                    .anyMatch(
                            it ->
                                    contains(subnet, it.address())
                                            && WorkerPolicy.mayUse(peer, it.address()))) {
                nodes.add(peer.name());
            }
        }
        return nodes;
    }

    private @Nullable String user(int subnet) {
        Definition owner = table.owner(subnet);
        if (owner != null) {
            return "network " + owner.name();
        }
        for (LocalNetwork network : local) {
            if (network.subnet() == subnet) {
                return "the Docker network " + network.name();
            }
        }
        for (NodeRecord peer : peers()) {
            if ((table.reservedBy(peer.id()) & Reservation.bit(subnet)) != 0) {
                return "a Docker network on " + peer.name();
            }
        }
        List<String> nodes = nodesWithContainers(subnet);
        return nodes.isEmpty()
                ? null
                : "containers, devices or exposed machines on " + String.join(", ", nodes);
    }

    /// Whether any node claims addresses in the subnet. Claims outlast containers, so claims also
    /// reveal recent use by CNI and by older releases.
    private boolean isClaimed(int subnet) {
        return Stream.concat(Stream.of(view.own()), peers().stream())
                .flatMap(record -> record.content().claims().stream())
                .anyMatch(claim -> contains(subnet, claim.prefix().address()));
    }

    /// A worker keeps its right to the subnet of a removed network.
    private @Nullable NodeRecord conflicting(int subnet, NetworkRequest request) {
        return workers(it -> it.conflictsWith(subnet, request.name())).findFirst().orElse(null);
    }

    private boolean isOfWorkers(int subnet) {
        return workers(it -> it.hasNetwork(subnet)).findAny().isPresent();
    }

    /// Includes forgotten workers, which may return.
    private Stream<NodeRecord> workers(Predicate<WorkerLimits> wanted) {
        return view.members().stream()
                .filter(it -> it.state() != MemberState.LEFT)
                .map(Member::record)
                .filter(it -> Stream.ofNullable(it.content().limits()).anyMatch(wanted));
    }

    private List<NodeRecord> peers() {
        return view.listed().stream().map(Member::record).toList();
    }

    private boolean contains(int subnet, IpAddress address) {
        return overlay.around(address).number() == subnet;
    }
}
