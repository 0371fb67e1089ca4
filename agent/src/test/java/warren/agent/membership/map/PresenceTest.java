// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.paths.TunnelHealth;

class PresenceTest {
    /// A member whose tunnel has failed still carries traffic if it uses VXLAN.
    @ParameterizedTest
    @CsvSource({
        "false, DEAD,    false, SILENT,        EXPECTED",
        "true,  ALIVE,   false, SILENT,        EXPECTED",
        "true,  SUSPECT, true,  PRESUMED,      AGENTLESS",
        "true,  SUSPECT, true,  SILENT,        AGENTLESS",
        "true,  DEAD,    true,  WITHOUT_AGENT, AGENTLESS",
        "true,  DEAD,    false, PRESUMED,      PRESUMED_GONE",
        "true,  SUSPECT, false, SILENT,        GONE",
        "true,  DEAD,    false, FILTERED,      GONE"
    })
    void gossipAndTheTunnelDecideTogether(
            boolean ephemeral,
            MemberState state,
            boolean carriesTraffic,
            TunnelHealth tunnel,
            Presence expected) {
        SavedNode node = TestNodes.node("runner", 2);
        NodeRecord record =
                NodeRecord.signWithOptionalFields(
                        node.own().content(),
                        null,
                        null,
                        ephemeral ? Duration.ofMinutes(5) : null,
                        node.identity(),
                        TestNodes.CLUSTER);
        Member member = TestMaps.member(record, state);

        assertEquals(expected, Presence.of(member, carriesTraffic, tunnel));
    }
}
