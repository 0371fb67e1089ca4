// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.gossip.Gossip.Outbox;
import warren.cluster.join.JoinAction;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.policy.WorkerPolicy;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;
import warren.cluster.secret.WorkerChoice;
import warren.net.limit.TokenBucket;

/// The secrets that this node holds and the evictions it knows. Gets the newest secret from other
/// members. Confined to the gossip loop. `docs/adr/0012` has the rules and their reasons.
public final class Secrets {
    /// The most evictions remembered: more than a cluster makes in years. An evicted node is
    /// refused even after it has dropped off this list, because no member lists it and it lacks
    /// the secret.
    public static final int MAX_EVICTIONS = 4096;

    private static final long REQUEST_INTERVAL = GossipLayout.SECOND;
    private static final int MAX_REQUESTED = 64;

    /// Two nodes that have been in touch for this long have the same members, except for those that
    /// are just joining.
    private static final long CONVERGED_AFTER = 60 * GossipLayout.SECOND;

    /// How long a node may take to switch to the secret that won a comparison of chains. Usually it
    /// takes a second or two.
    private static final long ADOPT_WITHIN = 30 * GossipLayout.SECOND;

    /// Several nodes may want to generate the secret that merges two chains. Each waits for a
    /// random time up to this limit, in case another node generates the secret first.
    private static final long ROTATE_WITHIN = 4 * GossipLayout.SECOND;

    private final GossipContext context;
    private final MemberEntry self;
    private final Roster roster;
    private final MemberTable table;
    private final MemberImport memberImport;
    private final Outbox outbox;
    private Epochs epochs;
    private final Map<NodeId, Eviction> evictions = BoundedMap.byAge(MAX_EVICTIONS);

    /// Evictions of another chain of secrets. The next secret that this node generates includes
    /// them.
    private List<Eviction> pending = List.of();

    /// The member list of the other side of a pending merge. When this node generates the merging
    /// secret, it drops the members that are not on this list.
    private Set<NodeId> common = Set.of();

    /// The secrets of other nodes that this node has rejected, by tag. It does not request these
    /// secrets again.
    private final Map<Integer, Declined> declined = new HashMap<>();

    /// When we last asked for a secret, by its tag. The rate limit is per tag, because a member
    /// that announces nonexistent secrets must not delay requests for real ones.
    private final Map<Integer, Long> requested = BoundedMap.byAge(MAX_REQUESTED);

    /// @param holder the member that we asked
    /// @param permanent whether the holders reject our secret too
    /// @param rival see [WorkerChoice#RIVAL]
    record Declined(NodeRecord holder, long sinceNanos, boolean permanent, boolean rival) {}

    /// See [Gossip#vouchFor].
    final Map<NodeId, IdentityKey> vouched = new HashMap<>();

    /// Null on an admin.
    private final @Nullable SecretFollower follower;

    private final FailureDetector detector;

    /// Limits how often a worker can make this node ask an admin for its newest secret.
    private final TokenBucket hints = new TokenBucket(1, REQUEST_INTERVAL);

    Secrets(
            GossipContext context,
            MemberTable table,
            MemberImport memberImport,
            FailureDetector detector,
            List<? extends EpochSecret> secrets) {
        this.context = context;
        this.self = context.self();
        this.roster = context.roster();
        this.table = table;
        this.memberImport = memberImport;
        this.outbox = context.outbox();
        this.detector = detector;
        this.follower = self.record.isWorker() ? new SecretFollower(roster, detector) : null;
        this.epochs =
                checked(
                        new Epochs(
                                secrets.stream().map(secret -> new Epoch(secret, null)).toList()));
    }

    /// Loads the saved state.
    void resume(List<Epoch> saved, Collection<Eviction> savedEvictions) {
        savedEvictions.forEach(this::note);
        use(new Epochs(saved));
    }

    List<Epoch> held() {
        return epochs.held();
    }

    List<Eviction> evictions() {
        return List.copyOf(evictions.values());
    }

    boolean isEvicted(NodeId id) {
        return evictions.containsKey(id);
    }

    /// Whether a rotation among the secrets held has evicted a node.
    boolean holdsEviction() {
        return epochs.held().stream()
                .map(Epoch::rotation)
                .anyMatch(rotation -> rotation != null && !rotation.evictions().isEmpty());
    }

    /// Whether datagrams sealed with the secret of this tag are processed in full.
    boolean isNewest(int tag) {
        return epochs.newest().tag() == tag;
    }

    /// The tag of the newest secret in the node's record. A node announces a secret only once it is
    /// on disk.
    static int announcedTag(MemberEntry entry) {
        List<Integer> tags = entry.record.content().epochs();
        return tags.isEmpty() ? 0 : tags.getFirst();
    }

    /// The nodes that still use another secret although they had time to switch to ours.
    Set<NodeRecord> apart() {
        long nowNanos = context.timers().now();
        Set<NodeRecord> nodes = new HashSet<>();
        declined.forEach(
                (tag, it) -> {
                    if (!it.permanent && nowNanos - it.sinceNanos < ADOPT_WITHIN) {
                        return;
                    }
                    for (MemberEntry entry : roster.all()) {
                        if (follows(entry, tag, it)) {
                            nodes.add(entry.record);
                        }
                    }
                    if (roster.get(it.holder.id()) == null) {
                        nodes.add(it.holder);
                    }
                });
        return nodes;
    }

    /// Whether `entry` uses the declined secret with this tag. If the rejection is permanent, dead
    /// nodes count too: neither side accepts the other's datagrams, so such nodes soon look dead.
    private static boolean follows(MemberEntry entry, int tag, Declined it) {
        boolean holds = entry.newest() == tag;
        if (entry.isPresent()) {
            return holds;
        }
        return it.permanent
                && entry.state != MemberState.LEFT
                && (holds || entry.id.equals(it.holder.id()));
    }

    /// Generates the next secret, and evicts the nodes in `evicted`.
    void rotate(byte[] fresh, Identity author, List<Eviction> evicted) {
        ClusterSecret secret = new ClusterSecret(epochs.newest().number() + 1, fresh);
        List<Eviction> all = new ArrayList<>(pending);
        all.addAll(evicted);
        List<Eviction> now = all.subList(0, Math.min(Rotation.MAX_EVICTED, all.size()));
        Rotation rotation =
                Rotation.sign(
                        secret, epochs.newest().clusterSecret(), now, author, context.cluster());
        if (!pending.isEmpty()) {
            keepOnly(common);
        }
        pending = List.copyOf(all.subList(now.size(), all.size()));
        now.forEach(this::evict);
        adopt(epochs.with(new Epoch(secret, rotation)));
        rotateIfPending();
    }

    /// Notes the newest secret that an authenticated datagram of `from` named, and requests that
    /// secret if this node lacks it.
    ///
    /// @param under the tag of the secret with which the datagram was sealed
    void heard(MemberEntry from, int under, int newest, long nowNanos) {
        from.link().newest = newest;
        if (!WorkerPolicy.speaksForSecrets(from.record)) {
            if (!epochs.holds(newest) && !declined.containsKey(newest) && hints.take(nowNanos)) {
                askAdmin(newest);
            }
            return;
        }
        if (follower != null) {
            follower.heard(from, isNewest(newest), nowNanos);
        }
        if (epochs.holds(newest) || isDeclined(newest, from, nowNanos)) {
            return;
        }
        Long before = requested.get(newest);
        if (before == null || nowNanos - before >= REQUEST_INTERVAL) {
            requested.put(newest, nowNanos);
            outbox.on(new GossipEvent.SecretDue(from.record, under));
        }
    }

    /// Pings an admin, if possible one that is known to hold the secret. The header of its answer
    /// names its newest secret.
    private void askAdmin(int tag) {
        MemberEntry admin =
                roster.admins().stream()
                        .filter(it -> it.state == MemberState.ALIVE && announcedTag(it) == tag)
                        .findAny()
                        .orElseGet(() -> roster.anyAdmin(context.random()));
        if (admin != null) {
            detector.ping(admin);
        }
    }

    private boolean isDeclined(int tag, MemberEntry holder, long nowNanos) {
        Declined it = declined.get(tag);
        return it != null
                && (follower == null || follower.keepsDeclining(it, holder, epochs, nowNanos));
    }

    /// A worker's part of [#onJoined]. The admin's member list always replaces the worker's,
    /// because no admin would learn from a worker that it has kept a node.
    private void follow(SecretFollower by, JoinAction.Joined joined, Epochs theirs, long nowNanos) {
        WorkerChoice choice = by.choose(epochs, theirs, joined.responder(), nowNanos);
        switch (choice) {
            case SAME -> memberImport.learn(joined.nodes(), nowNanos);
            case ADOPT -> {
                keepOnly(ids(joined.nodes()));
                joined.news().evictions().forEach(this::evict);
                memberImport.learn(joined.nodes(), nowNanos);
                adopt(theirs);
                by.adopted(joined.responder().id(), nowNanos);
            }
            case RIVAL, REFUSE -> decline(joined, theirs, false, choice == WorkerChoice.RIVAL);
        }
    }

    /// Compares our chain of secrets with that of a member that answered the join exchange, and
    /// adopts the better one.
    void onJoined(JoinAction.Joined joined, long nowNanos) {
        Epochs theirs = new Epochs(joined.news().epochs());
        if (follower != null) {
            if (follower.isKnownAdmin(joined.responder().identity())) {
                follow(follower, joined, theirs, nowNanos);
            }
            return;
        }
        Set<IdentityKey> list = new HashSet<>();
        joined.nodes().forEach(node -> list.add(node.record().identity()));
        Set<IdentityKey> members = members();
        Set<NodeId> earlier = evictedBefore(theirs);
        Epochs.Choice choice =
                isSignedByWorker(theirs.since(epochs))
                        ? Epochs.Choice.APART
                        : epochs.choose(theirs, members, list, earlier);
        boolean unknownPeer = !isJoining() && !members.contains(joined.responder().identity());
        if (unknownPeer && choice != Epochs.Choice.SAME) {
            return; // an evicted node, or an identity that it forged
        }
        switch (choice) {
            case SAME -> memberImport.learn(joined.nodes(), nowNanos);
            case THEIRS -> adoptChain(joined, theirs, nowNanos);
            case BOTH -> {
                merge(joined, theirs, nowNanos);
                decline(joined, theirs, false, false);
            }
            case OURS -> {
                learnRespondersRecord(joined, theirs, nowNanos);
                Epochs.Choice answer = theirs.choose(epochs, list, members, earlier);
                decline(
                        joined,
                        theirs,
                        answer == Epochs.Choice.OURS || answer == Epochs.Choice.APART,
                        false);
            }
            case APART -> decline(joined, theirs, true, false);
        }
    }

    /// A worker is a member on both sides, so an evicted admin could use its signature to make a
    /// chain acceptable.
    private boolean isSignedByWorker(List<Rotation> steps) {
        return steps.stream()
                .flatMap(
                        it ->
                                Stream.concat(
                                        Stream.of(it.author()),
                                        it.evictions().stream().map(Eviction::author)))
                .map(it -> roster.get(it.id()))
                .anyMatch(it -> it != null && !WorkerPolicy.speaksForSecrets(it.record));
    }

    /// A responder that is merely behind fetches our secret through the tunnel. After a restore
    /// from a backup, that tunnel needs the responder's new record, which lists fewer secrets than
    /// we remember.
    private void learnRespondersRecord(JoinAction.Joined joined, Epochs theirs, long nowNanos) {
        MemberEntry known = roster.get(joined.responder().id());
        if (known != null
                && epochs.holds(theirs.newest().tag())
                && joined.responder().replaces(known.record)) {
            memberImport.learn(
                    joined.nodes().stream()
                            .filter(it -> it.record().equals(joined.responder()))
                            .toList(),
                    nowNanos);
        }
    }

    /// The nodes that were evicted before our chain and theirs diverged.
    private Set<NodeId> evictedBefore(Epochs theirs) {
        Set<NodeId> earlier = new HashSet<>(evictions.keySet());
        for (Rotation step : epochs.since(theirs)) {
            step.evictions().forEach(eviction -> earlier.remove(eviction.evicted()));
        }
        return earlier;
    }

    private void decline(
            JoinAction.Joined joined, Epochs theirs, boolean permanent, boolean rival) {
        int tag = theirs.newest().tag();
        if (!epochs.holds(tag)) { // otherwise the responder is behind, and will ask us
            Declined before = declined.get(tag);
            long since = before == null ? context.timers().now() : before.sinceNanos;
            declined.put(tag, new Declined(joined.responder(), since, permanent, rival));
        }
    }

    private boolean isJoining() {
        return roster.size() == 0 && vouched.isEmpty();
    }

    private Set<IdentityKey> members() {
        Set<IdentityKey> keys = new HashSet<>(vouched.values());
        roster.all().forEach(entry -> keys.add(entry.record.identity()));
        keys.add(self.record.identity());
        return keys;
    }

    /// Adopts the responder's secrets, evictions and members. Nodes that the responder does not
    /// list were evicted, or joined with a secret that has been replaced.
    private void adoptChain(JoinAction.Joined joined, Epochs theirs, long nowNanos) {
        boolean joiner = isJoining();
        // After a migration, chains that end in the same secret differ in length, and the
        // responder's list may lack members that it has not met yet.
        boolean onlyHistory =
                !vouched.isEmpty() && theirs.newest().secret().equals(epochs.newest().secret());
        if (!onlyHistory && !isPlainRotation(joined.responder(), theirs, nowNanos)) {
            keepOnly(ids(joined.nodes()));
        }
        // A member accepts only signed evictions. A joining node has no members to lose.
        List<Eviction> evicted = joiner ? joined.news().evictions() : evictions(theirs);
        evicted.forEach(this::evict);
        pending = List.of(); // if others still have these evictions, we will receive them again
        memberImport.learn(joined.nodes(), nowNanos);
        adopt(theirs);
    }

    /// The evictions of the other chain since the two chains diverged.
    private List<Eviction> evictions(Epochs theirs) {
        return theirs.since(epochs).stream().flatMap(it -> it.evictions().stream()).toList();
    }

    private static Set<NodeId> ids(List<KnownNode> nodes) {
        Set<NodeId> ids = new HashSet<>();
        nodes.forEach(node -> ids.add(node.record().id()));
        return ids;
    }

    private void keepOnly(Set<NodeId> members) {
        vouched.keySet().retainAll(members);
        for (MemberEntry entry : List.copyOf(roster.all())) {
            if (!members.contains(entry.id)) {
                table.evict(entry.id);
            }
        }
    }

    /// Whether the responder's chain merely extends ours without evictions, and the responder has
    /// been alive here for [#CONVERGED_AFTER]. Then any node that the responder does not list has
    /// only just joined, so we keep that node.
    private boolean isPlainRotation(NodeRecord responder, Epochs theirs, long nowNanos) {
        MemberEntry entry = roster.get(responder.id());
        return epochs.since(theirs).isEmpty()
                && theirs.since(epochs).stream().allMatch(step -> step.evictions().isEmpty())
                && entry != null
                && entry.state == MemberState.ALIVE
                && nowNanos - entry.sinceNanos >= CONVERGED_AFTER;
    }

    /// Schedules the merge of two chains. Unless another node does so first, this node generates a
    /// secret with the evictions of both chains, for the members that both sides know.
    private void merge(JoinAction.Joined joined, Epochs theirs, long nowNanos) {
        Set<NodeId> earlier = evictedBefore(theirs);
        earlier.add(self.id);
        pending = evictions(theirs).stream().filter(it -> !earlier.contains(it.evicted())).toList();
        common = ids(joined.nodes());
        long wait = context.random().nextLong(ROTATE_WITHIN);
        context.timers().at(nowNanos + wait, (_, _) -> rotateIfPending());
    }

    private void rotateIfPending() {
        if (!pending.isEmpty()) {
            outbox.on(new GossipEvent.RotationDue());
        }
    }

    private void evict(Eviction eviction) {
        boolean isNew = note(eviction);
        vouched.remove(eviction.evicted());
        table.evict(eviction.evicted());
        if (isNew) {
            outbox.on(new GossipEvent.Evicted(eviction));
        }
    }

    private boolean note(Eviction eviction) {
        return evictions.put(eviction.evicted(), eviction) == null;
    }

    private void adopt(Epochs next) {
        use(next);
        outbox.on(new GossipEvent.EpochsChanged(epochs.held()));
    }

    private Epochs checked(Epochs chain) {
        if (!chain.secrets().stream().allMatch(it -> WorkerPolicy.mayHold(self.record, it))) {
            throw new IllegalStateException("the secrets do not match this node's role");
        }
        return chain;
    }

    private void use(Epochs next) {
        epochs = checked(next);
        declined.clear();
        context.seal().replace(epochs.secrets());
        roster.all().forEach(MemberEntry::forgetKeys);
    }

    /// Whether the holders of a secret reject ours, and we reject theirs.
    boolean isApart(int tag) {
        Declined it = declined.get(tag);
        return it != null && it.permanent;
    }
}
