// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.TestNodes;
import warren.cluster.node.NodeRecord;

final class CloneDetectorTest {
    @ParameterizedTest
    @CsvSource({"5, 1, false", "30, 0, false", "30, 1, true"})
    void oneNewerRecordProvesACloneOnlyAfterGossipHasSettled(
            int seconds, int ahead, boolean cloned) {
        NodeRecord own = TestNodes.node("b", 21).own();
        long nowNanos = TimeUnit.SECONDS.toNanos(seconds);
        CloneDetector detector = new CloneDetector();
        detector.heard(0);
        detector.heard(nowNanos);
        detector.newerRecordDemanded(own, own.sequence() + ahead, nowNanos);
        assertEquals(cloned, detector.present(nowNanos).containsKey(own.id()));
    }
}
