// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.map.TunnelHealth;
import warren.net.Endpoint;

/// Decides when the tunnel to one peer needs a [TunnelCheck], and applies the result to the peer's
/// path. Pure: time is a parameter.
final class PeerHealth {
    /// Traffic during a check above which loss is put down to congestion. Another path would not
    /// help against that.
    private static final long CONGESTED_BYTES = 1_000_000;

    enum Need {
        /// A check would start a handshake with a peer that is unused or gone.
        NONE,
        /// The tunnel carries only gossip and keepalives.
        OCCASIONAL,
        REGULAR,
        NOW
    }

    private final PeerPath path;

    private TunnelHealth health = TunnelHealth.PRESUMED;
    private @Nullable TunnelCheck check;
    private long bytesAtStart;
    private long endedNanos;
    private long receivedAtEnd;

    // The state of the path and the member at the last update.
    private @Nullable Endpoint endpoint;
    private boolean onTrial;
    private boolean alive;

    /// Whether that state has changed since the last result.
    private boolean outdated = true;

    private boolean requested;

    PeerHealth(PeerPath path, long nowNanos) {
        this.path = path;
        this.endedNanos = nowNanos;
    }

    TunnelHealth health() {
        return health;
    }

    /// The running check; null if there is none.
    @Nullable TunnelCheck check() {
        return check;
    }

    long endedNanos() {
        return endedNanos;
    }

    /// Asks for a check even without traffic, because of a fault elsewhere.
    void request() {
        requested = true;
    }

    /// Follows changes of the path and of the member's state in gossip.
    void update(boolean nowAlive) {
        if (nowAlive != alive) {
            alive = nowAlive;
            outdated = true;
            requested |= !alive && path.activity().contact().hadSession();
            health = health.isFailure() ? health : TunnelHealth.PRESUMED;
        }
        if (onTrial != path.isOnTrial() || path.current() == null) {
            onTrial = path.isOnTrial();
            check = null;
        }
        if (!Objects.equals(endpoint, path.current())) {
            endpoint = path.current();
            outdated = true;
            if (check != null) {
                check.endpointChanged();
            }
        }
    }

    /// @param busy whether the tunnel carries more than gossip to the peer
    Need need(boolean busy, long nowNanos) {
        if (endpoint == null) {
            return Need.NONE;
        }
        boolean heard = path.activity().receivedBytes() != receivedAtEnd;
        if (onTrial || (health == TunnelHealth.SILENT && heard)) {
            return Need.NOW;
        }
        if (health == TunnelHealth.SILENT && !alive && !requested) {
            return Need.NONE;
        }
        boolean sending = path.activity().isBusy(nowNanos);
        boolean watched = busy || requested || health != TunnelHealth.PRESUMED;
        if (!sending && !watched) {
            return Need.NONE;
        }
        if (outdated) {
            return Need.NOW;
        }
        return watched ? Need.REGULAR : Need.OCCASIONAL;
    }

    /// Notes a probe reply from the endpoint in use. If the tunnel is silent, that needs a check.
    void probeAnswered() {
        requested |= !path.works() || health == TunnelHealth.SILENT;
    }

    void start() {
        check = new TunnelCheck(onTrial, health == TunnelHealth.LOSSY);
        bytesAtStart = bytes();
    }

    private long bytes() {
        return path.activity().sentBytes() + path.activity().receivedBytes();
    }

    void passed(long nowNanos) {
        health = alive ? TunnelHealth.PRESUMED : TunnelHealth.WITHOUT_AGENT;
        path.checkPassed(nowNanos);
        end(nowNanos);
    }

    void failed(TunnelHealth reason, long nowNanos) {
        if (!onTrial && reason == TunnelHealth.LOSSY && bytes() - bytesAtStart > CONGESTED_BYTES) {
            passed(nowNanos);
            return;
        }
        if (!onTrial) { // after a trial, traffic returns to a path that works
            health = reason;
        }
        path.checkFailed(reason, nowNanos);
        end(nowNanos);
    }

    private void end(long nowNanos) {
        check = null;
        outdated = false;
        requested = false;
        endedNanos = nowNanos;
        receivedAtEnd = path.activity().receivedBytes();
    }
}
