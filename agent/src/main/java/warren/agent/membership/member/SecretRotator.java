// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.AgeFile;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.SecretSchedule;
import warren.control.SecretStatus;

/// The thread `secret-rotation`, which carries out a [SecretSchedule]. Thread-safe.
public final class SecretRotator {
    private static final Logger LOG = System.getLogger(SecretRotator.class.getName());
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SAVE_INTERVAL = Duration.ofHours(1);

    private final Host host;
    private final GossipLoop gossip;
    private final Predicate<NodeId> agentless;
    private final AgeFile file;
    private final @Nullable Duration interval;
    private final Loop loop;
    private @Nullable SecretSchedule schedule;
    private volatile SecretStatus.@Nullable Schedule status;

    /// @param agentless whether a member is ephemeral, and carries traffic although its agent is
    ///     stopped
    /// @param interval null if scheduled rotation is off
    public SecretRotator(
            Host host,
            NodeFiles files,
            GossipLoop gossip,
            Predicate<NodeId> agentless,
            @Nullable Duration interval) {
        this.agentless = agentless;
        this.host = host;
        this.gossip = gossip;
        this.file = new AgeFile(files.directory(), NodeFiles.SECRET_AGE, gossip.view().own().id());
        this.interval = interval;
        this.loop = host.loop("secret-rotation", this::check);
    }

    /// Call it once, after gossip has started.
    public void start() throws IOException {
        if (interval == null) {
            file.delete(); // the age starts at zero when rotation is enabled again
            return;
        }
        int tag = gossip.keyring().newest().tag();
        Duration age = savedAge(tag);
        schedule =
                new SecretSchedule(gossip.view().own().id(), interval, tag, age, host.nanoTime());
        check(host.nanoTime());
        loop.start();
    }

    /// Zero if the age is unknown. That only delays one rotation, so errors do not stop the node.
    private Duration savedAge(int tag) {
        try {
            AgeFile.Age saved = file.load(host.instant());
            return saved != null && saved.label() == tag ? saved.duration() : Duration.ZERO;
        } catch (IOException | IllegalArgumentException e) {
            LOG.log(Level.WARNING, "secret age restarts at zero reason={0}", e.getMessage());
            return Duration.ZERO;
        }
    }

    public void stop() {
        if (loop.isRunning()) {
            loop.stop(TIMEOUT);
        }
    }

    /// Null if scheduled rotation is off.
    public SecretStatus.@Nullable Schedule status() {
        return status;
    }

    /// Whether the next rotation would disconnect the containers of an ephemeral node whose agent
    /// is stopped. Its tunnel works only while this node holds a secret that it has.
    private boolean wouldBeCutOff(Member member) {
        return agentless.test(member.id())
                && gossip.keyring().missed(member.record().content().epochs()) == Epochs.KEPT - 1;
    }

    private long check(long nowNanos) throws IOException {
        int tag = gossip.keyring().newest().tag();
        List<String> missing = new ArrayList<>();
        gossip.pendingPeers().forEach(peer -> missing.add(peer.name()));
        gossip.view().members().stream()
                .filter(this::wouldBeCutOff)
                .forEach(member -> missing.add(member.record().name()));
        SecretSchedule.Decision decision =
                Objects.requireNonNull(schedule)
                        .advance(tag, gossip.view().members(), missing, nowNanos);
        Duration age = schedule.age(nowNanos);
        status =
                new SecretStatus.Schedule(
                        Objects.requireNonNull(interval).toSeconds(),
                        age.toSeconds(),
                        decision.dueIn().toSeconds(),
                        decision.waiting());
        file.update(new AgeFile.Age(tag, age), host.instant(), SAVE_INTERVAL);
        if (decision.shouldRotate()) {
            gossip.secrets().rotateIfNewest(tag);
        }
        return nowNanos + SecretSchedule.TICK_NANOS;
    }
}
