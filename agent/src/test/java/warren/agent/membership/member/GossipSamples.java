// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.util.List;
import warren.control.Diagnosis;

/// The problems that the gossip loop reports.
public final class GossipSamples {
    private GossipSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                GossipLoop.notListening("Address already in use"),
                GossipLoop.stalled(),
                GossipLoop.recordFull(List.of("capabilities", "version")));
    }
}
