// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.recovery;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.cluster.node.MemberState;
import warren.lab.Scenario;
import warren.systemtest.DeadMemberCluster;

/// Nodes without a direct path find each other among dead members. [RecoveryBenchmark] checks the
/// deadline on real nodes, and the agent's `IndirectReconnectionTest` in virtual time.
@Tag("root")
@Tag("long")
@Scenario
final class ReconnectionTest {
    @AutoClose private static DeadMemberCluster cluster;

    @BeforeAll
    static void createNodes() {
        cluster = new DeadMemberCluster();
        cluster.start();
    }

    @Test
    @Order(1)
    void allNodesRebootAndTheOtherMembersHaveVanished() {
        cluster.rebootAll();
    }

    @ParameterizedTest
    @Order(2)
    @CsvSource({"home, ALIVE", "blocked, ALIVE", "home, DEAD", "blocked, DEAD"})
    void oneNodeReboots(String name, MemberState saved) {
        cluster.reboot(name, saved);
    }

    @Test
    @Order(3)
    void aPartitionHeals() {
        cluster.partitionAndHeal();
    }
}
