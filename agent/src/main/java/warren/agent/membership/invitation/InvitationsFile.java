// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import warren.cluster.join.InvitationId;
import warren.cluster.join.Redemption;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireReader;
import warren.cluster.node.WireWriter;
import warren.cluster.node.WorkerLimits;
import warren.cluster.store.StateFiles;

/// The format of the `invitations` file: the issuer's ID, then each [IssuedInvitation]. The
/// invitations of workers have a file of their own, in which each ends with its limits. Version
/// 0.3.0 does not read that file, and so never gives their holders the cluster secret.
final class InvitationsFile {
    static final int KIND = 'v';
    static final int WORKER_KIND = 'V';
    private static final String WHAT = "invitations file";

    /// Stored as the position plus one; zero means not closed.
    private static final List<Redemption.Denied> REASONS =
            List.of(
                    Redemption.Denied.EXPIRED,
                    Redemption.Denied.REVOKED,
                    Redemption.Denied.CANCELLED);

    private InvitationsFile() {}

    static byte[] encode(int kind, NodeId issuer, List<IssuedInvitation> entries) {
        WireWriter out = new WireWriter().put(issuer);
        for (IssuedInvitation entry : entries) {
            out.u64(entry.id().value()).u64(entry.created()).u64(entry.expires());
            out.u16(entry.uses()).u64(entry.evictions());
            out.u8(entry.closed() == null ? 0 : REASONS.indexOf(entry.closed()) + 1);
            out.u16(entry.usedBy().size());
            entry.usedBy().forEach(out::put);
            if (entry.limits() != null) {
                byte[] limits = entry.limits().toBytes();
                out.u16(limits.length).put(limits);
            }
        }
        return StateFiles.seal(kind, out);
    }

    /// Returns nothing for another identity's file, which an older release's `leave` left behind.
    ///
    /// @throws IllegalArgumentException if the file is damaged
    static List<IssuedInvitation> parse(int kind, NodeId issuer, byte[] file) {
        WireReader in = StateFiles.open(kind, file, WHAT);
        List<IssuedInvitation> entries = new ArrayList<>();
        if (in.id().equals(issuer)) {
            while (in.remaining() > 0) {
                entries.add(read(in, kind == WORKER_KIND));
            }
        }
        return entries;
    }

    private static IssuedInvitation read(WireReader in, boolean forWorker) {
        InvitationId id = new InvitationId(in.u64());
        long created = in.u64();
        long expires = in.u64();
        int uses = in.u16();
        long evictions = in.u64();
        int reason = in.u8();
        List<NodeId> usedBy = new ArrayList<>();
        for (int left = in.u16(); left > 0 && !in.failed(); left--) {
            usedBy.add(in.id());
        }
        WorkerLimits limits = forWorker ? WorkerLimits.parse(in.take(in.u16())) : null;
        if (in.failed()
                || (forWorker && limits == null)
                || reason > REASONS.size()
                || expires < 0
                || expires > Instant.MAX.getEpochSecond()) {
            throw StateFiles.damaged(WHAT);
        }
        Redemption.Denied closed = reason == 0 ? null : REASONS.get(reason - 1);
        return new IssuedInvitation(id, created, expires, uses, evictions, usedBy, closed, limits);
    }
}
