// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.AgeFile;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.host.Host;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.join.PresetSecret;
import warren.cluster.join.SecretLifetime;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.SecretSchedule;
import warren.control.Diagnosis;
import warren.control.Durations;
import warren.control.SecretFileStatus;

/// Ends the time in which the cluster's secret file admits nodes. Each member refuses the file on
/// its own when the lifetime is over, and one member then rotates the secret. Thread-safe, but only
/// one thread may call [#poll].
public final class SecretFileExpiry {
    private static final Logger LOG = System.getLogger(SecretFileExpiry.class.getName());

    /// Bounds the age that a restart loses on a host whose clock starts in the past.
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

    private final Host host;
    private final SavedNode node;
    private final GossipLoop gossip;
    private final AgeFile file;
    private final long startNanos;

    /// Null if no secret file created the cluster, or if no member has told this node a lifetime.
    private final @Nullable SecretLifetime atStart;

    /// Null unless the lifetime has a limit.
    private final @Nullable SecretSchedule schedule;

    private boolean expirySaved;
    private volatile boolean stopped;

    public SecretFileExpiry(Host host, SavedNode node, StateDirectory directory, GossipLoop gossip)
            throws IOException {
        this.host = host;
        this.node = node;
        this.gossip = gossip;
        file = new AgeFile(directory, NodeFiles.SECRET_LIFETIME, node.identity().id());
        startNanos = host.nanoTime();
        atStart = load();
        Duration limit = atStart == null ? null : atStart.limit();
        int tag = node.secrets().getFirst().tag();
        schedule =
                atStart == null || limit == null
                        ? null
                        : new SecretSchedule(
                                node.identity().id(), limit, tag, atStart.age(), startNanos);
    }

    /// The content of the file `secret-lifetime`. Its label is the limit in seconds, or 0 for none.
    public static AgeFile.Age toSave(SecretLifetime lifetime) {
        Duration limit = lifetime.limit();
        return new AgeFile.Age(limit == null ? 0 : limit.toSeconds(), lifetime.age());
    }

    private @Nullable SecretLifetime load() throws IOException {
        try {
            AgeFile.Age saved = file.load(host.instant());
            if (saved == null) {
                return null;
            }
            Duration limit =
                    Duration.ofSeconds(Math.clamp(saved.label(), 1, Durations.MAX.toSeconds()));
            return new SecretLifetime(saved.label() == 0 ? null : limit, saved.duration());
        } catch (IllegalArgumentException _) {
            LOG.log(
                    Level.WARNING,
                    "the secret file counts as expired, because {0} is damaged",
                    NodeFiles.SECRET_LIFETIME);
            return new SecretLifetime(Duration.ofSeconds(1), Duration.ofSeconds(1));
        }
    }

    /// Null unless the newest secret is that of the file, and its lifetime is known.
    public @Nullable SecretLifetime lifetime() {
        return isOfFile(newest()) ? lifetimeNow() : null;
    }

    private @Nullable SecretLifetime lifetimeNow() {
        return atStart == null
                ? null
                : atStart.plus(Duration.ofNanos(host.nanoTime() - startNanos));
    }

    /// Whether the secret is that of the file, and this node admits no new nodes with it.
    boolean refuses(EpochSecret secret) {
        SecretLifetime now = lifetimeNow();
        return isOfFile(secret) && ((now != null && now.hasExpired()) || isSecondCluster());
    }

    /// Call it before giving the newest secret to a new node, which could not join with a secret
    /// that this node [#refuses].
    void rotateIfRefused() throws IOException {
        EpochSecret newest = newest();
        if (refuses(newest)) {
            gossip.secrets().rotateIfNewest(newest.tag());
        }
    }

    /// Rotates an expired secret when it is this node's turn. Call it every few seconds.
    ///
    /// Unlike a scheduled rotation, this one does not wait for every member, because a host may be
    /// gone for good. But a node that reaches fewer than half of the members waits. It may be cut
    /// off, and if its secret later won, the nodes that it has never heard of would be locked out.
    public void poll() {
        EpochSecret secret = newest();
        SecretLifetime now = lifetime();
        if (stopped || schedule == null || now == null) {
            return;
        }
        if (!expirySaved) {
            expirySaved = now.hasExpired();
            file.update(toSave(now), host.instant(), expirySaved ? Duration.ZERO : SAVE_INTERVAL);
        }
        List<Member> alive = gossip.view().alive();
        List<String> missing =
                gossip.view().listed().stream()
                        .filter(it -> it.state() != MemberState.ALIVE && !it.isAbsentEphemeral())
                        .map(it -> it.record().name())
                        .toList();
        List<String> awaited = missing.size() > 1 + alive.size() ? missing : List.of();
        if (schedule.advance(secret.tag(), alive, awaited, host.nanoTime()).shouldRotate()) {
            try {
                gossip.secrets().rotateIfNewest(secret.tag());
            } catch (IOException e) { // the file is refused anyway, and the next poll tries again
                LOG.log(Level.WARNING, "secret not rotated reason={0}", e.getMessage());
            }
        }
    }

    /// Keeps a node that is leaving from starting a rotation.
    public void stop() {
        stopped = true;
    }

    public SecretFileStatus status() {
        EpochSecret secret = newest();
        boolean admits = isOfFile(secret) && !refuses(secret);
        SecretLifetime now = admits ? lifetimeNow() : null;
        Duration limit = now == null ? null : now.limit();
        return new SecretFileStatus(
                admits,
                now == null || limit == null
                        ? null
                        : Math.max(0, limit.minus(now.age()).toSeconds()));
    }

    /// Reports a suspected second cluster, or else a file for which nobody has chosen a lifetime.
    public @Nullable Diagnosis problem() {
        if (isSecondCluster()) {
            return MemberProblems.secondCluster();
        }
        return atStart == null && isOfFile(newest()) ? MemberProblems.secretFileValid() : null;
    }

    /// Whether a rebuilt first host seems to have run `init --secret-file` again, while its old
    /// cluster lives on. The old members then ask for their peer at this address. Anyone can
    /// imitate that, so the suspicion ends when the new cluster is clearly wanted.
    private boolean isSecondCluster() {
        return gossip.peerEpochs().isSoughtByUnknownNode() && hasRunInit() && isUnconfirmed();
    }

    /// A cluster is named after its first node. A later node of that name has the address at which
    /// it joined as a seed.
    private boolean hasRunInit() {
        return node.cluster().name().equals(node.settings().name())
                && node.settings().seeds().isEmpty();
    }

    /// A cluster is confirmed once it has other members, and someone has rotated its secret on
    /// purpose. The rotation at the end of a limited lifetime is automatic, and confirms nothing.
    private boolean isUnconfirmed() {
        List<EpochSecret> secrets = gossip.keyring().secrets();
        return (secrets.size() <= (schedule != null ? 2 : 1) || gossip.view().listed().isEmpty())
                && secrets.stream().anyMatch(this::isOfFile);
    }

    private EpochSecret newest() {
        return gossip.keyring().newest().secret();
    }

    private boolean isOfFile(EpochSecret secret) {
        return secret instanceof ClusterSecret it
                && PresetSecret.hasCreated(it, node.cluster().id());
    }
}
