// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.ebpf.Destination;
import warren.agent.membership.map.LocalState;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.TestMaps;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.Claim;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.paths.PathSnapshot;

class FastPathPlanTest {
    private static final IpPrefix BLOCK = IpPrefix.parse("10.100.2.0/26");

    private static final ExposedMachine NAS =
            new ExposedMachine(
                    "nas",
                    IpAddress.parse("192.168.1.20"),
                    ExposedMachine.parsePorts("445"),
                    IpAddress.parse("10.100.1.2"),
                    "warren",
                    null);

    /// Only the ruleset keeps a worker from an exposed machine whose rule has `*`.
    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void aWorkerTakesTheNormalPathToANodeWithExposedMachines(
            boolean isWorker, boolean exposes, boolean isNormal) {
        SavedNode peer = TestNodes.node("vps", 2);
        NodeContent content = peer.own().content().withClaims(List.of(new Claim(BLOCK, 1)));
        NodeRecord record =
                NodeRecord.sign(
                        isWorker ? content.withLimits(Nodes.LIMITS) : content,
                        peer.identity(),
                        TestNodes.CLUSTER);
        NetworkMap map =
                NetworkMap.of(
                        TestNodes.DESCRIPTOR,
                        new MembersView(
                                TestNodes.node("home", 1).own(), List.of(TestMaps.alive(record))),
                        PathSnapshot.NONE,
                        LocalState.NONE.withExposed(exposes ? List.of(NAS) : List.of()));

        Destination destination =
                new FastPathPlan(7, Map.of(), Map.of()).destinations(map).get(BLOCK);

        assertEquals(
                isNormal ? Destination.Normal.class : Destination.Remote.class,
                destination.getClass());
    }
}
