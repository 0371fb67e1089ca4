// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.paths.Times.ZERO;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

class RelaysTest {
    private static final NodeId A = new NodeId(0, 1);
    private static final NodeId B = new NodeId(0, 2);
    private static final NodeId R = new NodeId(0, 3);
    private static final NodeId S = new NodeId(0, 4);
    private static final Map<NodeId, Endpoint> BOTH = Map.of(R, at(1), S, at(2));

    private final Relays relays = new Relays();

    private static Endpoint at(int host) {
        return Endpoint.of(IpAddress.parse("192.0.2." + host), 51822);
    }

    /// Advances a minute in which these relays reply; returns how often they were probed.
    private int minute(long start, Set<NodeId> answering) {
        int asked = 0;
        for (long millis = 0; millis < 60_000; millis += 100) {
            long nowNanos = TimeUnit.MILLISECONDS.toNanos(start * 60_000 + millis);
            for (NodeId each : relays.dueProbes(new PathTime(nowNanos)).keySet()) {
                asked++;
                if (answering.contains(each)) {
                    relays.answered(each, BOTH.get(each), new PathTime(nowNanos));
                }
            }
        }
        return asked;
    }

    @Test
    void refreshesNatMappingsAndDropsSilentRelays() {
        relays.want(BOTH.keySet(), BOTH, Set.of(), ZERO);
        assertFalse(relays.isUsable(R));
        assertEquals(6, minute(0, BOTH.keySet()));
        assertTrue(relays.isUsable(R));
        minute(1, Set.of(S));
        assertFalse(relays.isUsable(R));
        assertTrue(relays.isUsable(S));
    }

    @Test
    void aSlowClockDoesNotDelayARefresh() {
        relays.want(BOTH.keySet(), BOTH, Set.of(), ZERO);
        relays.dueProbes(ZERO)
                .keySet()
                .forEach(relay -> relays.answered(relay, BOTH.get(relay), ZERO));
        long second = TimeUnit.SECONDS.toNanos(1);

        relays.clockLags(18 * second);
        assertEquals(Map.of(), relays.dueProbes(new PathTime(6 * second)));
        relays.clockLags(21 * second);
        assertEquals(BOTH, relays.dueProbes(new PathTime(7 * second)));
    }

    @Test
    void bothEndsComputeTheSameOrder() {
        relays.want(BOTH.keySet(), BOTH, Set.of(), ZERO);
        minute(0, BOTH.keySet());
        List<Endpoint> order = relays.of(A, B, List.of(R, S));
        assertEquals(2, order.size());
        assertEquals(order, relays.of(B, A, List.of(S, R, S, A)));
        assertEquals(List.of(at(2)), relays.of(A, R, List.of(R, S)), "nobody relays to itself");
    }

    @Test
    void aNodeKeepsItsRelaysWhileTheyAnswer() {
        relays.want(BOTH.keySet(), BOTH, Set.of(), ZERO);
        minute(0, BOTH.keySet());
        assertEquals(List.of(R, S), relays.choose(List.of(R), List.of(S, R)));
        minute(1, Set.of(S));
        assertEquals(List.of(S), relays.choose(List.of(R, S), List.of(R, S)));
        minute(2, Set.of());
        assertEquals(List.of(S), relays.choose(List.of(S), List.of(R, S)), "there is no other");
    }

    @Test
    void prefersSharedRelaysUntilTheyAreFull() {
        NodeId third = new NodeId(0, 5);
        Set<NodeId> able = Set.of(R, S, third);
        assertEquals(S, Relays.ranked(A, able, List.of(S), 4).getFirst());
        assertEquals(R, Relays.ranked(A, able, List.of(R), 4).getFirst());
        List<NodeId> crowd = java.util.Collections.nCopies(50, S);
        assertEquals(
                Relays.ranked(A, able, List.of(), 4),
                Relays.ranked(A, able, crowd, 4),
                "as if unused");
    }

    /// Each node registers with all relays, so a thousand that start at once must announce few.
    @Test
    void nodesThatStartAtOnceAnnounceFewRelays() {
        Set<NodeId> able = new HashSet<>();
        for (int i = 0; i < 500; i++) {
            able.add(new NodeId(0, 1000 + i));
        }
        Map<NodeId, Integer> users = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            NodeId first = Relays.ranked(new NodeId(0, i), able, List.of(), 1000).getFirst();
            users.merge(first, 1, Integer::sum);
        }
        assertTrue(users.size() <= 11, users.toString());
        assertTrue(users.values().stream().allMatch(count -> count < 80), users.toString());
    }

    @Test
    void aNewRegistrationDoesNotOvertakeOneThatIsUnderWay() {
        Relays moving = new Relays();
        Endpoint next = Endpoint.of(IpAddress.v4(2), 51822);
        Endpoint first = Endpoint.of(IpAddress.v4(1), 51822);
        moving.want(Set.of(R), Map.of(R, first), Set.of(), ZERO);
        moving.answered(R, first, ZERO);
        PathTime refresh = ZERO.plus(Timings.REGISTRATION_REFRESH);
        assertEquals(Set.of(R), moving.dueProbes(refresh).keySet());

        moving.want(Set.of(R), Map.of(R, next), Set.of(), refresh);

        moving.answered(R, first, refresh);
        assertFalse(moving.isUsable(R));
        assertEquals(Map.of(), moving.dueProbes(refresh));
        assertEquals(Map.of(R, next), moving.dueProbes(refresh.plus(Timings.REGISTRATION_RETRY)));
    }
}
