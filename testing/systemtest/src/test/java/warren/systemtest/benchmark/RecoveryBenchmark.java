// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.cluster.node.MemberState;
import warren.systemtest.DeadMemberCluster;
import warren.systemtest.Promise;
import warren.systemtest.RecoveryTable;
import warren.systemtest.Trials;

/// `./dev bench recovery [REGEX]`: measures each [Promise] on real nodes, and fails on a miss. It
/// adds no slack, so it needs an idle machine.
@Tag("root")
final class RecoveryBenchmark {
    private final RecoveryTable table =
            new RecoveryTable(System.getProperty("warren.promises", ""), System.out::println);

    @Test
    void theManualsRecoveryTimesHold() {
        try {
            try (var trials = Trials.scripted(table, LanTrials.CLUSTER)) {
                new LanTrials(table, trials).run();
            }
            try (var trials = Trials.scripted(table, FallbackTrials.CLUSTER)) {
                new FallbackTrials(table, trials).run();
            }
            try (var trials = Trials.scripted(table, TimerTrials.CLUSTER)) {
                new TimerTrials(table, trials).run();
            }

            amongDeadMembers();
        } finally {
            System.out.println("\n" + table);
        }
        assertEquals(List.of(), table.misses(), "missed promises");
    }

    private void amongDeadMembers() {
        try (var trials = new Trials<>(table, DeadMemberCluster::new, DeadMemberCluster::start)) {
            // These are one trial, because the first reboot gives all nodes their dead members.
            trials.run(
                    cluster -> {
                        table.add(Promise.DEAD_MEMBERS_ALL_REBOOTED, cluster.rebootAll());
                        table.add(
                                Promise.DEAD_MEMBERS_NAT_REBOOTED,
                                cluster.reboot("home", MemberState.DEAD));
                        table.add(
                                Promise.DEAD_MEMBERS_WEBSOCKET_REBOOTED,
                                cluster.reboot("blocked", MemberState.ALIVE));
                        table.add(
                                Promise.DEAD_MEMBERS_PARTITION_HEALED, cluster.partitionAndHeal());
                    },
                    Promise.DEAD_MEMBERS_ALL_REBOOTED,
                    Promise.DEAD_MEMBERS_NAT_REBOOTED,
                    Promise.DEAD_MEMBERS_WEBSOCKET_REBOOTED,
                    Promise.DEAD_MEMBERS_PARTITION_HEALED);
        }
    }
}
