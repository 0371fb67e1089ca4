// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static warren.agent.AgentSamples.print;

import java.util.List;
import java.util.Map;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.NodeId;

/// The lines of `absences` that a real node writes only after it has dropped a tombstone.
public final class AbsencesSample {
    public static void printAll() {
        NodeId id = NodeId.parse("0123456789abcdef0123");
        var dropped =
                List.of(new DroppedMember(id, 1, 2, false, null), new DroppedMember(id, 3, 4, true, null));
        print("absences", new Absences(Map.of(), dropped).encode());
    }
}
