// SPDX-License-Identifier: Apache-2.0
package warren.cluster.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import warren.cluster.node.Claim;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Identity;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Allocation and routing agree, whatever a node believes about the others. Nodes allocate in a
/// small network with stale records and arbitrary member states, so their claims often collide.
@ExtendWith(FastCurves.class)
final class AddressAgreementTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final OverlayNetwork NETWORK =
            new OverlayNetwork(IpPrefix.parse("10.100.0.0/24"));
    private static final MemberState[] STATES = MemberState.values();

    private final Random random = new Random(SEED);
    private long nowNanos;
    private int conflicts;

    private final class Node {
        final Identity identity;
        final AddressPlan plan;
        final Map<NodeId, Member> view = new HashMap<>();
        Member published;

        Node(int number) {
            identity = Nodes.identity(number);
            plan = new AddressPlan(NETWORK, identity.id(), random);
            published = Nodes.member(identity, MemberState.ALIVE);
        }

        void hear(Node other, MemberState state) {
            if (!other.published.record().content().claims().equals(other.plan.claims())) {
                Claim[] claims = other.plan.claims().toArray(Claim[]::new);
                other.published = Nodes.member(other.identity, state, claims);
            }
            Member member = other.published;
            view.put(member.id(), new Member(member.record(), member.address(), state, 0));
        }

        AddressOwners routing() {
            return AddressOwners.of(NETWORK, identity.id(), false, plan.claims(), view.values());
        }

        void allocate(String name) {
            IpAddress wanted =
                    random.nextBoolean()
                            ? null
                            : IpAddress.parse("10.100.0." + (1 + 13 * random.nextInt(12)));
            plan.release(name);
            for (int attempt = 0; attempt < 2; attempt++) {
                switch (plan.allocate(name, wanted, view.values(), nowNanos)) {
                    case AddressPlan.Allocation.Given(IpAddress address) ->
                            assertEquals(identity.id(), routing().owner(address), "seed " + SEED);
                    case AddressPlan.Allocation.Wait(long untilNanos) -> nowNanos = untilNanos;
                    case AddressPlan.Allocation.Refused _ -> {}
                }
            }
        }

        /// Checks that each container either gets the packets for its address, or has a reported
        /// conflict that names the node which gets them.
        List<IpAddress> resolve() {
            Map<String, NodeId> winners = new HashMap<>();
            plan.resolve(view.values(), nowNanos)
                    .forEach(conflict -> winners.put(conflict.container(), conflict.winner()));
            conflicts += winners.size();
            AddressOwners routing = routing();
            List<IpAddress> served = new ArrayList<>();
            plan.allocations()
                    .forEach(
                            (name, address) -> {
                                assertEquals(
                                        winners.getOrDefault(name, identity.id()),
                                        routing.owner(address),
                                        address + ", seed " + SEED);
                                if (!winners.containsKey(name)) {
                                    served.add(address);
                                }
                            });
            return served;
        }
    }

    @Test
    void nodeServesExactlyItsRoutedAddresses() {
        for (int round = 0; round < 10; round++) {
            List<Node> nodes = List.of(new Node(1), new Node(2), new Node(3), new Node(4));
            for (int step = 0; step < 150; step++) {
                step(nodes.get(random.nextInt(4)), nodes.get(random.nextInt(4)));
            }
            assertOneOwnerAfterHealing(nodes);
        }
        assertTrue(conflicts > 0, "no claims collided, seed " + SEED);
    }

    private void step(Node node, Node other) {
        if (node != other && random.nextInt(3) == 0) {
            node.hear(other, STATES[random.nextInt(STATES.length)]);
        }
        if (random.nextBoolean()) {
            node.allocate("c" + random.nextInt(8));
        } else {
            List<IpAddress> _ = node.resolve();
        }
    }

    private void assertOneOwnerAfterHealing(List<Node> nodes) {
        for (int round = 0; round < 5; round++) {
            for (Node node : nodes) {
                nodes.stream()
                        .filter(other -> other != node)
                        .forEach(other -> node.hear(other, MemberState.ALIVE));
                List<IpAddress> _ = node.resolve();
            }
        }
        List<IpAddress> served = nodes.stream().flatMap(it -> it.resolve().stream()).toList();
        List<IpAddress> used =
                nodes.stream()
                        .flatMap(it -> it.plan.allocations().values().stream())
                        .distinct()
                        .sorted()
                        .toList();
        assertEquals(used, served.stream().sorted().toList(), "seed " + SEED);
    }
}
