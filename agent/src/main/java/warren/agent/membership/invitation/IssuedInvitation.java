// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.cluster.join.InvitationId;
import warren.cluster.join.Redemption.Denied;
import warren.cluster.node.NodeId;
import warren.cluster.node.WorkerLimits;
import warren.control.InvitationStatus;

/// What the issuer stores about an invitation.
///
/// @param created in seconds since the epoch, like `expires`
/// @param evictions a hash of the evictions known at its creation
/// @param closed why it no longer works even for `usedBy`; null until then
/// @param limits null if it admits admins
record IssuedInvitation(
        InvitationId id,
        long created,
        long expires,
        int uses,
        long evictions,
        List<NodeId> usedBy,
        @Nullable Denied closed,
        @Nullable WorkerLimits limits) {
    IssuedInvitation {
        usedBy = List.copyOf(usedBy);
    }

    /// Why another node cannot use it; null if one can.
    @Nullable Denied denial() {
        return closed != Denied.REVOKED && usedBy.size() >= uses ? Denied.USED : closed;
    }

    int remainingUses() {
        return uses - usedBy.size();
    }

    IssuedInvitation withUse(NodeId node) {
        List<NodeId> nodes = new ArrayList<>(usedBy);
        nodes.add(node);
        return new IssuedInvitation(id, created, expires, uses, evictions, nodes, closed, limits);
    }

    IssuedInvitation close(Denied reason) {
        return new IssuedInvitation(id, created, expires, uses, evictions, usedBy, reason, limits);
    }

    InvitationStatus status() {
        Denied denial = denial();
        return new InvitationStatus(
                id.toString(),
                denial == null ? "open" : denial.name().toLowerCase(Locale.ROOT),
                Instant.ofEpochSecond(expires).toString(),
                uses,
                usedBy.stream().map(NodeId::toString).toList(),
                limits != null);
    }
}
