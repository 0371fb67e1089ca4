// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.util.ArrayList;
import java.util.List;
import warren.agent.member.Keyring;
import warren.agent.member.MembersView;
import warren.cluster.node.Member;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.control.LaggingNode;

/// Finds the members that lack the newest secret, and how close they are to a lockout. Pure.
public final class LaggingNodes {
    private LaggingNodes() {}

    public static List<LaggingNode> of(Keyring secrets, MembersView view) {
        List<LaggingNode> lagging = new ArrayList<>();
        for (Member member : view.members()) {
            int missed = missed(secrets.epochs(), member.record().content().epochs());
            if (member.state().isListed() && missed > 0) {
                lagging.add(
                        new LaggingNode(
                                member.record().name(),
                                member.id().toString(),
                                Epochs.KEPT - 1 - missed));
            }
        }
        return lagging;
    }

    /// The rotations since the newest secret with one of these tags; `KEPT` if none is kept.
    private static int missed(List<Epoch> epochs, List<Integer> tags) {
        for (int i = 0; i < epochs.size(); i++) {
            if (tags.contains(epochs.get(i).tag())) {
                return i;
            }
        }
        return Epochs.KEPT;
    }
}
