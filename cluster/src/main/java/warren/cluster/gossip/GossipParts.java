// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.List;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordJudge;
import warren.cluster.secret.EpochSecret;

/// Creates the parts of one node's gossip, each after those it needs, and starts them. If two parts
/// need each other, the part created first calls the other through an interface that this class
/// implements. Confined to the gossip loop.
final class GossipParts {
    /// Passes [MemberTable]'s changes on.
    private final class Watcher implements MemberTable.Watcher {
        @Override
        public void rumourQueued() {
            rounds.schedule();
        }

        @Override
        public boolean admits(NodeId id) {
            return !secrets.isEvicted(id);
        }

        @Override
        public void added(MemberEntry entry) {
            adminSync.introduce(entry);
        }

        @Override
        public void appeared(MemberEntry entry) {
            initialSync.schedule(entry);
            collisions.becameAlive(entry);
        }

        @Override
        public void refuted(MemberEntry entry) {
            collisions.becameAlive(entry);
        }

        @Override
        public void replaced(MemberEntry entry, NodeRecord previous) {
            collisions.recordReplaced(entry, previous);
        }

        @Override
        public void died(MemberEntry entry) {
            expiry.died(entry);
        }

        @Override
        public void disputed(MemberEntry entry) {
            expiry.disputed(entry);
        }
    }

    final GossipContext context;
    final OwnState own;
    final MemberTable table;
    final GossipRounds rounds;
    final FailureDetector detector;
    final DeadProbes deadProbes;
    final EphemeralExpiry expiry;
    final RollCalls rollCalls;
    final AntiEntropy antiEntropy;
    final NameExchange names;
    final NetworkExchange networks;
    final InitialSync initialSync;
    final ClaimCollisions collisions;
    final Recovery recovery;
    final MemberImport memberImport;
    final Secrets secrets;
    final SecretAnnouncer announcer;
    final AdminSync adminSync;
    final GossipReceiver receiver;
    final UnreadableLog unreadable = new UnreadableLog();

    /// @param held the secrets held, newest first
    GossipParts(
            GossipContext context,
            Identity identity,
            RecordJudge verifier,
            List<? extends EpochSecret> held,
            long nowNanos) {
        this.context = context;
        Watcher watcher = new Watcher();
        this.own = new OwnState(context, verifier, watcher::rumourQueued);
        this.table = new MemberTable(context, own, verifier, watcher);
        this.rounds = new GossipRounds(context, nowNanos);
        this.detector = new FailureDetector(context, own, table);
        this.deadProbes = new DeadProbes(context, table, detector);
        this.expiry = new EphemeralExpiry(context, table, detector);
        this.rollCalls = new RollCalls(context, own);
        var referrals = new Referrals(context, watcher, detector);
        this.antiEntropy = new AntiEntropy(context, table, rollCalls, referrals, watcher);
        this.names = new NameExchange(context, identity, verifier, antiEntropy, watcher);
        this.networks = new NetworkExchange(context);
        this.initialSync = new InitialSync(context, detector, antiEntropy);
        this.collisions = new ClaimCollisions(context);
        this.recovery = new Recovery(context, table, deadProbes);
        this.memberImport = new MemberImport(context, table, rollCalls, detector);
        this.secrets = new Secrets(context, table, memberImport, detector, held);
        this.announcer = new SecretAnnouncer(context, secrets);
        this.adminSync = new AdminSync(context, detector, antiEntropy, networks);
        var updates =
                new UpdateHandler(
                        verifier,
                        table,
                        secrets,
                        antiEntropy,
                        rollCalls,
                        referrals,
                        names,
                        unreadable);
        this.receiver = new GossipReceiver(this, updates);
    }

    void start(long nowNanos) {
        detector.start(nowNanos);
        deadProbes.start(nowNanos);
        new Tombstones(context, table).start(nowNanos);
        antiEntropy.start(nowNanos);
        recovery.start(nowNanos);
        announcer.start(nowNanos);
        adminSync.start(nowNanos);
        context.rumours().spreadRecord(context.self());
        rounds.schedule();
    }
}
