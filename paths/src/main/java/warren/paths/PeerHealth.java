// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// Decides when the tunnel to one peer needs a [TunnelCheck], and applies the result to the peer's
/// path.
final class PeerHealth {
    /// Traffic during a check of the usual length, above which loss is put down to congestion.
    /// Another path would not help against that.
    private static final long CONGESTED_BYTES = 1_000_000;

    private static final long USUAL_CHECK_NANOS = TunnelCheck.ROUNDS * Timings.CHECK_ROUND;

    enum Need {
        /// A check would start a handshake with a peer that is unused or gone.
        NONE,
        /// The tunnel carries only gossip and keepalives.
        OCCASIONAL,
        REGULAR,
        NOW
    }

    private final PeerPath path;
    private final CheckPace pace;

    private TunnelHealth health = TunnelHealth.PRESUMED;
    private @Nullable TunnelCheck check;
    private long sentAtStart;
    private long receivedAtStart;
    private PathTime startedAt;
    private PathTime endedAt;
    private long receivedAtEnd;

    /// Whether the peer's packets arrived during the last check. More of them are then no sign that
    /// a fault has ended.
    private boolean heardDuringCheck;

    /// Whether the peer's kernel answered a ping in the last check.
    private boolean answersPings;

    /// Whether a check has pointed to heavy loss since the last check that passed. Such loss can
    /// also leave a whole check unanswered, although some of the peer's packets arrive.
    private boolean lossy;

    // The state of the path and the member at the last update.
    private @Nullable Endpoint endpoint;
    private boolean onTrial;
    private boolean alive;
    private PathTime aliveSince;

    /// Whether that state has changed since the last result.
    private boolean outdated = true;

    private boolean requested;

    PeerHealth(PeerPath path, PathTime now) {
        this.path = path;
        this.pace = new CheckPace(now);
        this.startedAt = now;
        this.endedAt = now;
        this.aliveSince = now;
    }

    TunnelHealth health() {
        return health;
    }

    /// Whether the last check has failed. Silence counts only until the member's state or endpoint
    /// changes, because the member may have been down.
    boolean hasFailed() {
        return health.blamesPath() || (health.isFailure() && !outdated);
    }

    /// Whether the last check has failed although gossip has listed the member as alive ever since.
    /// Unlike [#hasFailed], this lasts while other endpoints take their turns.
    boolean hasFailedWhileAlive() {
        return health.isFailure() && alive && aliveSince.isBefore(endedAt);
    }

    /// The running check; null if there is none.
    @Nullable TunnelCheck check() {
        return check;
    }

    CheckPace pace() {
        return pace;
    }

    /// Whether the running check has to wait, because the path or this node is congested.
    boolean isHeldBack(PathTime now) {
        return check != null && pace.isRoundDue() && pace.isCongested(now);
    }

    /// Whether the running check is about to blame the path.
    boolean isFailingCheck() {
        return suspicion() != null;
    }

    private @Nullable TunnelHealth suspicion() {
        TunnelHealth suspicion = check == null ? null : check.suspicion();
        return suspicion != null && suspicion.blamesPath() ? suspicion : null;
    }

    PathTime endedAt() {
        return endedAt;
    }

    /// Asks for a check even without traffic, because of a fault elsewhere.
    void request() {
        requested = true;
    }

    /// Follows changes of the path and of the member's state in gossip.
    void update(boolean nowAlive, PathTime now) {
        if (nowAlive != alive) {
            alive = nowAlive;
            aliveSince = now;
            outdated = true;
            requested |= !alive && path.activity().contact().hadSession();
            health = health == TunnelHealth.WITHOUT_AGENT ? TunnelHealth.PRESUMED : health;
        }
        if (onTrial != path.isOnTrial() || path.current() == null) {
            onTrial = path.isOnTrial();
            check = null;
        }
        if (!Objects.equals(endpoint, path.current())) {
            // The other end may finish its check first, and move both ends away.
            TunnelHealth suspicion = suspicion();
            if (endpoint != null && suspicion != null) {
                path.leftFailing(endpoint, suspicion, now);
            }
            endpoint = path.current();
            outdated = true;
            if (check != null) {
                check.endpointChanged();
            }
        }
    }

    /// @param busy whether the tunnel carries more than gossip to the peer
    Need need(boolean busy, PathTime now) {
        if (endpoint == null || path.awaitsObservation()) {
            return Need.NONE;
        }
        if (onTrial) {
            return Need.NOW;
        }
        if (health == TunnelHealth.SILENT && path.activity().receivedBytes() != receivedAtEnd) {
            return heardDuringCheck && !outdated ? Need.REGULAR : Need.NOW;
        }
        if (health == TunnelHealth.SILENT && !alive && !requested) {
            return Need.NONE;
        }
        boolean sending = path.activity().isBusy(now);
        boolean watched = busy || requested || health != TunnelHealth.PRESUMED;
        if (!sending && !watched) {
            return Need.NONE;
        }
        if (outdated || (requested && health == TunnelHealth.PRESUMED)) {
            return Need.NOW;
        }
        return watched ? Need.REGULAR : Need.OCCASIONAL;
    }

    /// Notes a probe reply from the endpoint in use. If the tunnel is silent, that needs a check.
    void probeAnswered() {
        requested |= !path.works() || health == TunnelHealth.SILENT;
    }

    void start(PathTime now) {
        check = new TunnelCheck(onTrial, lossy, answersPings);
        pace.restart(now);
        startedAt = now;
        sentAtStart = path.activity().sentBytes();
        receivedAtStart = path.activity().receivedBytes();
    }

    /// A check that waits for its budget can take minutes, in which even a broken path carries a
    /// megabyte. Late replies show congestion by themselves, so then any length counts as usual.
    private boolean carriesBulkTraffic(PathTime now) {
        long sent = path.activity().sentBytes() - sentAtStart;
        long bytes = sent + path.activity().receivedBytes() - receivedAtStart;
        long lengths = pace.isLate(now) ? 1 : Math.max(1, now.since(startedAt) / USUAL_CHECK_NANOS);
        return bytes > lengths * CONGESTED_BYTES;
    }

    void passed(PathTime now) {
        if (!pace.isLate(now)) {
            if (check != null && check.isAtFirstRequest()) {
                pace.passedCleanly();
            }
            if (lossy) {
                pace.faultEnded();
            }
        }
        health = alive ? TunnelHealth.PRESUMED : TunnelHealth.WITHOUT_AGENT;
        lossy = false;
        path.checkPassed(now);
        end(now);
    }

    void failed(TunnelHealth reason, PathTime now) {
        // Bulk traffic excuses new loss, but does not clear an endpoint that has failed without it.
        // An upload is fast even if most of its acknowledgements are lost.
        if (reason == TunnelHealth.LOSSY && !path.isUnproven() && carriesBulkTraffic(now)) {
            passed(now);
            return;
        }
        boolean peerWorked = !health.isFailure();
        // A relay forwards no probes, so the filter that was found on the direct path looks like
        // silence there.
        boolean sameFilter =
                reason == TunnelHealth.SILENT
                        && health == TunnelHealth.FILTERED
                        && path.isRelayed();
        if (!onTrial && !sameFilter) { // after a trial, traffic returns to a path that works
            health = reason;
        }
        if (reason.isFailure()) {
            path.checkFailed(reason, peerWorked, now);
        } else {
            path.checkPassed(now);
        }
        end(now);
        boolean randomLoss =
                health == TunnelHealth.LOSSY || (health == TunnelHealth.SILENT && heardDuringCheck);
        lossy = health.isFailure() && (lossy || randomLoss);
    }

    private void end(PathTime now) {
        answersPings = check != null && check.wasPingAnswered();
        check = null;
        outdated = false;
        requested = false;
        endedAt = now;
        receivedAtEnd = path.activity().receivedBytes();
        heardDuringCheck = receivedAtEnd != receivedAtStart;
    }
}
