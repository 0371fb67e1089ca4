// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.map;

import warren.cluster.node.Member;
import warren.paths.TunnelHealth;

/// Whether a member counts as absent, judging by gossip and by its tunnel together. Only ephemeral
/// members can be absent: they are expected to vanish, so that is no problem and delays nothing.
public enum Presence {
    /// The member is permanent, or its agent answers.
    EXPECTED,

    /// The member's agent does not answer, but its containers may still be reachable.
    AGENTLESS,

    /// The member is dead in gossip, and its tunnel has not been checked since.
    PRESUMED_GONE,

    /// The member's tunnel has failed its check too. Decisions that would disconnect a member whose
    /// tunnel works must wait for this.
    GONE;

    static Presence of(Member member, boolean carriesTraffic, TunnelHealth tunnel) {
        if (!member.isAbsentEphemeral()) {
            return EXPECTED;
        }
        if (carriesTraffic) {
            return AGENTLESS;
        }
        return tunnel.isFailure() ? GONE : PRESUMED_GONE;
    }

    /// Whether the member is ephemeral and its agent does not answer. Code that knows only gossip's
    /// view gets the same answer from [Member#isAbsentEphemeral].
    public boolean isAbsent() {
        return this != EXPECTED;
    }

    /// Whether neither the member's agent nor its tunnel answers.
    public boolean hasVanished() {
        return this == PRESUMED_GONE || this == GONE;
    }
}
