// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import org.jspecify.annotations.Nullable;

/// How this node sees another. The codes are part of the protocol: append only.
public enum MemberState {
    ALIVE(1),
    /// The node has not answered lately, or has not been heard since this agent started.
    SUSPECT(2),
    /// The node did not refute a suspicion in time. It is probed at a low rate until it is
    /// forgotten.
    DEAD(3),
    /// The node announced that it is leaving the cluster.
    LEFT(4),
    /// The node was dead, and a member removed it from the member lists or it expired. It is listed
    /// again if it resumes sending.
    FORGOTTEN(5);

    private final int code;

    MemberState(int code) {
        this.code = code;
    }

    /// Whether the node counts as a node of the cluster: it is displayed, and its claims are valid.
    public boolean isListed() {
        return this != LEFT && this != FORGOTTEN;
    }

    /// Whether the node may be alive.
    public boolean isPresent() {
        return this == ALIVE || this == SUSPECT;
    }

    /// Whether the node was declared dead, and has possibly been forgotten since. Unlike a node
    /// that left, it may be running on the other side of a partition.
    public boolean hasDied() {
        return this == DEAD || this == FORGOTTEN;
    }

    public int code() {
        return code;
    }

    /// Null if this version does not know the code.
    public static @Nullable MemberState of(int code) {
        return switch (code) {
            case 1 -> ALIVE;
            case 2 -> SUSPECT;
            case 3 -> DEAD;
            case 4 -> LEFT;
            case 5 -> FORGOTTEN;
            default -> null;
        };
    }
}
