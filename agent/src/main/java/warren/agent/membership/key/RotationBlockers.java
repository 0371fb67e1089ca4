// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.member.MembersView;
import warren.cluster.node.NodeId;
import warren.cluster.node.RecordBudget;
import warren.cluster.store.PendingPeer;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.paths.Contact;

/// The reasons for which a key rotation waits, as messages.
final class RotationBlockers {
    /// A peer counts as active for this long after its last packet. NAT keepalives are 25 seconds
    /// apart, and the tunnel's counters are read every five seconds.
    private static final Duration ACTIVE = Duration.ofSeconds(35);

    private static final int NAMED = 4;

    /// A blocker is the evidence and the remedies of the problem that it becomes if it lasts.
    private static final Diagnosis OVERDUE =
            ProblemCode.KEY_ROTATION_OVERDUE.of(
                    "the rotation of this node's WireGuard key is more than a day overdue");

    private RotationBlockers() {}

    /// Why the next key cannot be announced; null if it can.
    static @Nullable Diagnosis beforeAnnouncing(MembersView view, List<PendingPeer> pending) {
        if (!pending.isEmpty()) {
            return migrating(pending.stream().map(PendingPeer::name).toList());
        }
        return RecordBudget.fitsNextKey(view.own().content()) ? null : recordFull();
    }

    /// Why switching to the next key now would interrupt traffic; null if switching is safe.
    /// Offline peers do not count, because they learn the key when they return.
    static @Nullable Diagnosis beforeSwitching(
            MembersView view,
            Function<NodeId, Contact> contacts,
            Predicate<NodeId> confirmed,
            Instant now) {
        List<String> unconfirmed =
                view.members().stream()
                        .filter(each -> isActive(contacts.apply(each.id()), now))
                        .filter(each -> !confirmed.test(each.id()))
                        .map(each -> each.record().name())
                        .toList();
        return unconfirmed.isEmpty() ? null : unconfirmed(unconfirmed);
    }

    private static boolean isActive(Contact contact, Instant now) {
        return contact.hasReceived()
                && Duration.between(contact.lastReceived(), now).abs().compareTo(ACTIVE) < 0;
    }

    static Diagnosis migrating(List<String> nodes) {
        return OVERDUE.because("the migration still waits for " + NameList.of(nodes, NAMED))
                .fix("upgrade Warren on " + NameList.of(nodes, NAMED))
                .fix("if a node is gone, run `warren forget NODE`");
    }

    static Diagnosis recordFull() {
        return OVERDUE.because("this node's record has no room for the next key")
                .fix(RecordBudget.REMEDY);
    }

    static Diagnosis unconfirmed(List<String> nodes) {
        return OVERDUE.because("no confirmation of the next key from " + NameList.of(nodes, NAMED))
                .fix("check that the agent runs there, and on any relay in between");
    }

    static Diagnosis failed(IOException failure) {
        return OVERDUE.fix(ProblemCode.CHECK_LOG).causedBy(failure);
    }

    /// The blocker in one line, which does not call the rotation overdue.
    static String line(Diagnosis blocker) {
        return blocker.evidence().getFirst() + "; " + blocker.remedy();
    }
}
