// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.util.concurrent.TimeUnit;

/// Decides when to check whether the peers' endpoints are routed through the tunnel. Any route
/// change asks for a check, and a check is one route lookup per peer. An agent that starts adds
/// two routes per peer, so without a pause the work would be quadratic. Not thread-safe.
final class EndpointChecks {
    /// About ten times as long as a lookup takes.
    private static final long PAUSE_PER_PEER_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    private boolean requested;
    private boolean checked;
    private long allowedNanos;

    /// Returns false if a check has already been requested.
    boolean request() {
        boolean first = !requested;
        requested = true;
        return first;
    }

    /// Whether the caller must check all peers now.
    boolean takeIfDue(int peers, long nowNanos) {
        if (!requested || (checked && allowedNanos - nowNanos > 0)) {
            return false;
        }
        requested = false;
        checked = true;
        allowedNanos = nowNanos + peers * PAUSE_PER_PEER_NANOS;
        return true;
    }

    /// When a postponed check is due, or `otherwise` if that is earlier.
    long dueNanos(long otherwise) {
        return requested && checked && allowedNanos - otherwise < 0 ? allowedNanos : otherwise;
    }
}
