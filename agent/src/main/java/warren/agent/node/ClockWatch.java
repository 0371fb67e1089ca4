// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Host;
import warren.agent.membership.feature.Check;
import warren.agent.membership.feature.Feature;
import warren.agent.membership.feature.Registry;
import warren.cluster.node.Instance;
import warren.control.Diagnosis;

/// Detects that this machine's clock is behind an earlier time: that of the agent's last start, or
/// of a start whose record other nodes hold, as after a restored backup.
///
/// WireGuard refuses a handshake whose timestamp is not above the last one under the same key. So
/// the node generates a new key, which its peers learn from its record. Thread-safe.
final class ClockWatch implements Feature {
    private static final Logger LOG = System.getLogger(ClockWatch.class.getName());

    /// Clocks often go back by seconds, when set by hand or by time servers. Handshakes still
    /// succeed, since they are two minutes apart.
    private static final long TOLERATED_SECONDS = 60;

    private final Host host;
    private final Runnable rotateKey;
    private final AtomicBoolean rotated = new AtomicBoolean();
    private volatile long latestSeconds;

    ClockWatch(Host host, Runnable rotateKey) {
        this.host = host;
        this.rotateKey = rotateKey;
    }

    @Override
    public void register(Registry registry) {
        registry.addFinding(Check.CLOCK, this::problem);
    }

    /// Reports an earlier start of this node. Its instance ID holds the time that this machine's
    /// clock showed then.
    void earlierStart(long instance) {
        long epochSeconds = Instance.startedAt(instance);
        latestSeconds = Math.max(latestSeconds, epochSeconds);
        if (isBehind(host, latestSeconds) && rotated.compareAndSet(false, true)) {
            LOG.log(
                    Level.WARNING,
                    "clock is behind an earlier start of this node, generating a new key"
                            + " start={0}",
                    Instant.ofEpochSecond(epochSeconds));
            rotateKey.run();
        }
    }

    static boolean isBehind(Host host, long epochSeconds) {
        return epochSeconds - host.instant().getEpochSecond() > TOLERATED_SECONDS;
    }

    /// A finding while the clock is behind, else null.
    @Nullable Diagnosis problem() {
        long latest = latestSeconds;
        long behind = latest - host.instant().getEpochSecond();
        return behind <= TOLERATED_SECONDS ? null : behind(behind, Instant.ofEpochSecond(latest));
    }

    private static String formatDuration(long seconds) {
        Duration time = Duration.ofSeconds(seconds);
        return time.toHours() < 48
                ? "%d h %d min".formatted(time.toHours(), time.toMinutesPart())
                : time.toDays() + " days";
    }

    static Diagnosis behind(long seconds, Instant previousStart) {
        return ProblemCode.CLOCK_BEHIND
                .of(
                        "this machine's clock is "
                                + formatDuration(seconds)
                                + " behind this node's previous start")
                .because("the previous start was at " + previousStart)
                .because(
                        "peers reject handshakes with old timestamps, so the node generated a new WireGuard key")
                .fix("set this machine's clock");
    }
}
