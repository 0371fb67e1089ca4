// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.key;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.host.Host;
import warren.agent.membership.member.KeyPublisher;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.RecordBudget;
import warren.cluster.node.WireguardKeys;
import warren.control.Diagnosis;
import warren.control.KeyStatus;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.paths.Contact;
import warren.wireguard.X25519;

/// Replaces this node's WireGuard key: announces the next key, waits for active peers to confirm
/// it, and switches.
///
/// Saving the key file is the commit point. Until then the next key exists only in memory. A
/// restarted agent publishes and uses whichever key the file holds. Confined to the reconcile loop
/// unless noted.
public final class KeyRotation {
    private static final Logger LOG = System.getLogger(KeyRotation.class.getName());

    /// Spreads out overdue rotations, as when the last node of a cluster is upgraded.
    private static final Duration OVERDUE_SPREAD = Duration.ofMinutes(10);

    /// The interval between reconcile passes during a rotation. `status` explains why a rotation
    /// waits only after this time.
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// After this long, only a scheduled rotation still waits for peers. Frequent passes are then
    /// unnecessary: each confirmation starts a pass, and the periodic passes notice a peer that
    /// went offline.
    private static final long LONG_WAIT_NANOS =
            RotationReason.REQUESTED.timeout.toNanos() + 2 * CHECK_NANOS;

    private record NextKey(PrivateKey secret, PublicKey key, long announcedNanos) {}

    private final Host host;
    private final NodeFiles files;
    private final KeyPublisher gossip;
    private final BiPredicate<NodeId, WireguardKeys> confirmed;
    private final @Nullable Duration period;
    private KeyAge age;
    private @Nullable KeyAge saved;
    private @Nullable NextKey next;
    private Instant unblockedSince;
    private long checkedNanos;
    private @Nullable RotationReason checkedReason;
    private volatile boolean clockWentBack;

    private record Progress(
            KeyAge age, @Nullable Instant due, boolean rotating, @Nullable Diagnosis waiting) {}

    private volatile Progress progress;

    /// @param confirmed tests whether a peer has confirmed that it knows this node's keys
    /// @param period the time between scheduled rotations; null to rotate only on request
    public KeyRotation(
            Host host,
            NodeFiles files,
            KeyPublisher gossip,
            BiPredicate<NodeId, WireguardKeys> confirmed,
            @Nullable Duration period)
            throws IOException {
        this.host = host;
        this.files = files;
        this.gossip = gossip;
        this.confirmed = confirmed;
        this.period = period;
        this.age = KeyAge.load(files.directory(), gossip.view().own().content().wireguardKey());
        this.unblockedSince = host.instant();
        this.progress = new Progress(age, due(), age.pending() != null, null);
    }

    public static PrivateKey generate(RandomGenerator random) {
        byte[] bytes = new byte[X25519.LENGTH];
        random.nextBytes(bytes);
        try {
            return new PrivateKey(bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /// Requests a rotation. The request survives a restart.
    public void request() throws IOException {
        KeyAge requested = age.withPending(RotationReason.REQUESTED);
        requested.save(files.directory());
        age = requested;
        saved = requested;
        progress = new Progress(age, progress.due, true, progress.waiting);
    }

    /// Requests an urgent rotation, because peers reject the current key's handshakes after the
    /// clock went back. [RotationBlockers#beforeAnnouncing] does not apply. Called on any thread.
    public void clockWentBack() {
        clockWentBack = true;
    }

    /// Saves the request of [#clockWentBack()] to disk, for a node that is about to start.
    public static void saveClockWentBack(NodeFiles files, PublicKey key) throws IOException {
        KeyAge.load(files.directory(), key)
                .withPending(RotationReason.CLOCK)
                .save(files.directory());
    }

    /// Called on any thread.
    public KeyStatus status() {
        Progress last = progress;
        Instant now = host.instant();
        return new KeyStatus(
                last.age.key().toBase64(),
                seconds(last.age.created(), now),
                last.due == null ? null : seconds(now, last.due),
                last.rotating,
                last.waiting == null ? null : RotationBlockers.line(last.waiting));
    }

    /// Reports a blocked rotation once the key is a day older than the period allows. Thread-safe.
    public List<Diagnosis> problems() {
        Progress last = progress;
        Duration keyAge = Duration.between(last.age.created(), host.instant());
        if (period == null || last.waiting == null || keyAge.compareTo(period.plusDays(1)) <= 0) {
            return List.of();
        }
        return List.of(last.waiting);
    }

    private static long seconds(Instant from, Instant to) {
        return Math.max(0, Duration.between(from, to).toSeconds());
    }

    /// Whether the rotation needs a reconcile pass now. Returning true restarts the interval, so
    /// that a pass that fails before [#advance] is not repeated at once.
    public boolean needsPass(long nowNanos) {
        RotationReason reason = reason();
        boolean wanted = next != null || (!progress.rotating && reason != null);
        boolean longWait =
                next != null
                        && nowNanos - next.announcedNanos > LONG_WAIT_NANOS
                        && reason == checkedReason;
        if (!wanted || nowNanos - checkedNanos < (longWait ? LONG_WAIT_NANOS : CHECK_NANOS)) {
            return false;
        }
        checkedNanos = nowNanos;
        return true;
    }

    /// Takes the next step of a rotation, if a step is due.
    ///
    /// @param device receives the new private key for the tunnel, and becomes its owner
    public void advance(Function<NodeId, Contact> contacts, Consumer<PrivateKey> device) {
        checkedNanos = host.nanoTime();
        Instant now = host.instant();
        if (age.created().isAfter(now)) {
            age = new KeyAge(age.key(), now, age.pending());
        }
        if (clockWentBack) {
            age = age.withPending(RotationReason.CLOCK);
        }
        Diagnosis blocker = RotationBlockers.beforeAnnouncing(gossip.view(), gossip.pendingPeers());
        if (blocker != null || unblockedSince.isAfter(now)) {
            unblockedSince = now;
        }
        Diagnosis waiting = null;
        try {
            RotationReason reason = reason();
            checkedReason = reason;
            if (blocker != null && reason != RotationReason.CLOCK) {
                boolean overdue = period != null && !age.due(period).isAfter(now);
                waiting = reason != null || overdue ? blocker : null;
                withdraw();
            } else if (reason != null) {
                waiting = step(reason, contacts, device);
            }
            publish();
            if (!Objects.equals(age, saved)) {
                age.save(files.directory());
                saved = age;
            }
        } catch (IOException e) {
            waiting = reason() == null ? waiting : RotationBlockers.failed(e);
            LOG.log(Level.DEBUG, "key state not saved reason={0}", e.getMessage());
        }
        progress = new Progress(age, due(), waiting != null || reason() != null, waiting);
    }

    private @Nullable Instant due() {
        if (period == null) {
            return null;
        }
        Duration spread = Collections.min(List.of(OVERDUE_SPREAD, period.dividedBy(10)));
        return Collections.max(List.of(age.due(period), unblockedSince.plus(age.jitter(spread))));
    }

    private @Nullable RotationReason reason() {
        if (clockWentBack) {
            return RotationReason.CLOCK;
        }
        if (age.pending() != null) {
            return age.pending();
        }
        Instant due = due();
        return next != null || (due != null && !due.isAfter(host.instant()))
                ? RotationReason.SCHEDULE
                : null;
    }

    /// Generates the next key, or switches to that key. Returns why the rotation waits; null if
    /// there is no wait to report.
    private @Nullable Diagnosis step(
            RotationReason reason, Function<NodeId, Contact> contacts, Consumer<PrivateKey> device)
            throws IOException {
        NextKey announced = next;
        if (announced == null) {
            PrivateKey secret = generate(host.random());
            next = new NextKey(secret, new X25519().publicKey(secret), host.nanoTime());
            return null;
        }
        publish(); // never use a key whose announcement failed
        WireguardKeys keys = new WireguardKeys(age.key(), announced.key);
        Diagnosis blocker =
                RotationBlockers.beforeSwitching(
                        gossip.view(),
                        contacts,
                        peer -> confirmed.test(peer, keys),
                        host.instant());
        long waitedNanos = host.nanoTime() - announced.announcedNanos;
        if (blocker != null && waitedNanos < reason.timeout.toNanos()) {
            String limit =
                    "wait, because the key changes regardless after "
                            + reason.timeout.toMinutes()
                            + " min";
            return waitedNanos < CHECK_NANOS ? null : blocker.fix(limit);
        }
        files.saveTunnelKey(announced.secret);
        gossip.publishKeys(new WireguardKeys(announced.key, null));
        device.accept(announced.secret);
        age = new KeyAge(announced.key, host.instant(), null);
        next = null;
        clockWentBack = false;
        LOG.log(Level.INFO, "WireGuard key rotated reason={0}", reason.label());
        if (blocker != null) {
            LOG.log(
                    Level.WARNING,
                    "key rotation stopped waiting: {0}",
                    RotationBlockers.line(blocker));
        }
        return null;
    }

    private void withdraw() {
        if (next != null) {
            next.secret.destroy();
            next = null;
        }
    }

    /// Makes this node's record match the keys in memory, also after a failed step.
    private void publish() throws IOException {
        NodeRecord own = gossip.view().own();
        PublicKey nextKey =
                next != null && RecordBudget.fitsNextKey(own.content()) ? next.key : null;
        WireguardKeys keys = new WireguardKeys(age.key(), nextKey);
        if (!keys.equals(own.wireguardKeys())) {
            gossip.publishKeys(keys);
        }
    }
}
