// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import warren.cluster.address.AddressPlan.Allocation;
import warren.cluster.node.Claim;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.node.RecordBudget;
import warren.net.IpAddress;

/// Address plans that communicate through signed records, on a virtual clock. All nodes see a
/// record as soon as it is published.
final class PlanCluster {
    private record Template(Identity identity, Member member) {}

    /// Generating keys takes longer than everything else, so all clusters share their identities.
    private static final Map<Integer, Template> TEMPLATES = new ConcurrentHashMap<>();

    private final OverlayNetwork overlay;
    private final long seed;
    private final Random random;
    private final List<Node> nodes = new ArrayList<>();
    private int nextIdentity;
    private long nowNanos;

    final class Node {
        final AddressPlan plan;
        private final Identity identity;
        private Member member;
        private int requests;

        private Node(Template template) {
            identity = template.identity;
            member = template.member;
            plan = new AddressPlan(overlay, identity.id(), random);
            plan.limitClaims(
                    claims -> RecordBudget.excess(member.record().content().withClaims(claims)));
        }

        List<Member> peers() {
            return nodes.stream().filter(it -> it != this).map(it -> it.member).toList();
        }

        /// Makes or repeats a request, without publishing the claims.
        Allocation request(String name, ContainerNetwork network) {
            return network.isCommon()
                    ? plan.allocate(name, null, peers(), nowNanos)
                    : plan.allocateIn(network.prefix(), name, peers(), nowNanos);
        }

        /// Starts a container, and waits for its address.
        ///
        /// @return false if the request is refused
        boolean start(ContainerNetwork network) {
            String name = "c" + requests++;
            while (true) {
                Allocation allocation = request(name, network);
                publish();
                if (!(allocation instanceof Allocation.Wait(long untilNanos))) {
                    return allocation instanceof Allocation.Given;
                }
                nowNanos = untilNanos;
            }
        }

        /// Starts containers one after another, and returns how many got an address.
        int start(ContainerNetwork network, int count) {
            int started = 0;
            while (started < count && start(network)) {
                started++;
            }
            return started;
        }

        /// Like [#start], but skips the costly comparison with the other nodes while the node's
        /// blocks have room. Requires that no node claims an address in another's block.
        ///
        /// @return whether all containers got an address
        boolean startQuickly(ContainerNetwork network, int count) {
            for (int i = 0; i < count; i++) {
                IpAddress free = plan.suggest(network, List.of(), Set.of(), List.of(), nowNanos);
                if (free != null) {
                    plan.allocate("c" + requests++, free, List.of(), nowNanos);
                } else if (!start(network)) {
                    return false;
                }
            }
            return true;
        }

        void publish() {
            if (!member.record().content().claims().equals(plan.claims())) {
                member =
                        Nodes.member(identity, member.state(), plan.claims().toArray(Claim[]::new));
            }
        }

        void setState(MemberState state) {
            member = new Member(member.record(), member.address(), state, 0);
        }

        /// The number of addresses that the node claims.
        long claimed() {
            return plan.claims().stream().mapToLong(claim -> claim.prefix().size()).sum();
        }
    }

    PlanCluster(OverlayNetwork overlay, long seed) {
        this.overlay = overlay;
        this.seed = seed;
        this.random = new Random(seed);
        this.nextIdentity = random.nextInt(1000);
    }

    private static Template template(int number) {
        Identity identity = Nodes.identity(number);
        return new Template(identity, Nodes.member(identity, MemberState.ALIVE));
    }

    Node join() {
        Node node = new Node(TEMPLATES.computeIfAbsent(nextIdentity++, PlanCluster::template));
        nodes.add(node);
        return node;
    }

    List<Node> join(int count) {
        for (int i = 0; i < count; i++) {
            join();
        }
        return nodes();
    }

    List<Node> nodes() {
        return List.copyOf(nodes);
    }

    void forget(Node node) {
        nodes.remove(node);
    }

    long now() {
        return nowNanos;
    }

    void advance(long nanos) {
        nowNanos += nanos;
    }

    /// Lets every live node react to the records of the others.
    void pass() {
        pass(nodes);
    }

    void pass(Collection<Node> selected) {
        for (Node node : selected) {
            if (node.member.state() == MemberState.ALIVE) {
                assertEquals(List.of(), node.plan.resolve(node.peers(), nowNanos), "seed " + seed);
                node.publish();
            }
        }
    }

    /// Checks that the published records route each container's address to its node, and returns
    /// the number of containers.
    int assertAllRouted() {
        Node first = nodes.getFirst();
        List<Claim> published = first.member.record().content().claims();
        AddressOwners owners =
                AddressOwners.of(overlay, first.identity.id(), false, published, first.peers());
        Set<IpAddress> all = new HashSet<>();
        for (Node node : nodes) {
            for (IpAddress address : node.plan.allocations().values()) {
                String context = address + ", seed " + seed;
                assertTrue(all.add(address) && overlay.around(address).isUsable(address), context);
                assertEquals(node.identity.id(), owners.owner(address), context);
            }
        }
        return all.size();
    }
}
