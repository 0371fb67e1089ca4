// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.util.List;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.text.NameList;

/// Interprets drops at the tunnel's port while peers answer. The counters do not tell whose packets
/// were dropped, and a firewall may rightly drop packets from hosts outside the cluster.
public final class TunnelDrops {
    private static final int NAMED = 4;

    private TunnelDrops() {}

    /// @param relayed the names of the peers that the dropping node reaches only through a relay
    public static Diagnosis relaying(Diagnosis drops, List<String> relayed) {
        String names = NameList.of(relayed, NAMED);
        return new Diagnosis(
                ProblemCode.FIREWALL_FORCES_RELAY.label(),
                "traffic with " + names + " needs a relay",
                Stream.concat(Stream.of(drops.summary()), drops.evidence().stream()).toList(),
                drops.remedies(),
                drops.node());
    }

    /// Describes drops that explain no problem.
    public static String harmless(Diagnosis drops) {
        return drops.cause() + "; they may be unrelated traffic";
    }

    static List<Diagnosis> among(List<Diagnosis> findings) {
        return findings.stream().filter(ProblemCode.FIREWALL_DROPS_TUNNEL::matches).toList();
    }
}
