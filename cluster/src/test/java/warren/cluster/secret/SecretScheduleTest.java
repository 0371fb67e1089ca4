// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;

class SecretScheduleTest {
    private static final int TAG = 7;
    private static final NodeId FIRST = new NodeId(0, 0);

    @Test
    void nodesTakeTurns() {
        List<Member> all =
                IntStream.range(1, 5).mapToObj(i -> member(i, MemberState.ALIVE, TAG)).toList();
        assertEquals(
                List.of(111, 122, 133, 144),
                all.stream()
                        .map(
                                self ->
                                        rotatesAt(
                                                self.id(),
                                                _ ->
                                                        all.stream()
                                                                .filter(it -> !it.equals(self))
                                                                .toList()))
                        .sorted()
                        .toList());
    }

    @Test
    void suspicionPausesTheTurnAndAFailureRestartsIt() {
        assertEquals(111 + 5, rotatesAfterFiveSecondsOf(MemberState.SUSPECT));
        assertEquals(110 + 60 + 11, rotatesAfterFiveSecondsOf(MemberState.DEAD));
        assertEquals(111, rotatesAfterFiveSecondsOf(MemberState.LEFT));
    }

    @Test
    void aStalledNodeDoesNotRotateAsItResumes() {
        assertFalse(schedule(FIRST).advance(TAG, List.of(), List.of(), nanos(9999)).shouldRotate());
    }

    @Test
    void waitsForMembersThatAreBehindAheadOrMissing() {
        for (Member member :
                List.of(member(1, MemberState.ALIVE, 6), member(1, MemberState.ALIVE, 8, TAG))) {
            assertEquals(
                    "another secret is in use on n1",
                    schedule(FIRST).advance(TAG, List.of(member), List.of(), nanos(1)).waiting());
        }
        String waiting =
                schedule(FIRST)
                        .advance(TAG, List.of(), List.of("d", "c", "b", "a"), nanos(1))
                        .waiting();
        assertTrue(waiting.startsWith("cannot reach a, b, c and 1 more;"), waiting);
    }

    private static int rotatesAfterFiveSecondsOf(MemberState state) {
        Member alive = member(1, MemberState.ALIVE, TAG);
        Member other = member(1, state, TAG);
        return rotatesAt(FIRST, second -> List.of(second > 105 && second <= 110 ? other : alive));
    }

    private static int rotatesAt(NodeId self, IntFunction<List<Member>> view) {
        SecretSchedule schedule = schedule(self);
        for (int second = 0; second < 1000; second++) {
            if (schedule.advance(TAG, view.apply(second), List.of(), nanos(second))
                    .shouldRotate()) {
                return second;
            }
        }
        throw new AssertionError("no rotation");
    }

    private static SecretSchedule schedule(NodeId self) {
        return new SecretSchedule(self, Duration.ofSeconds(100), TAG, Duration.ZERO, nanos(0));
    }

    /// A clock that wraps around during the test.
    private static long nanos(int second) {
        return Long.MAX_VALUE + Duration.ofSeconds(second - 80).toNanos();
    }

    private static Member member(int number, MemberState state, Integer... tags) {
        NodeRecord record =
                NodeRecord.sign(
                        Nodes.content("n" + number, 1).withEpochs(List.of(tags)),
                        Nodes.identity(number),
                        Nodes.CLUSTER);
        return new Member(record, NodeAddress.of(Nodes.CLUSTER, record.id()), state, 0);
    }
}
