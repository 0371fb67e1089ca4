// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import warren.net.Endpoint;

/// A switch from a working endpoint to a better one, which is undone unless the new endpoint passes
/// its [TunnelCheck]. Pure.
///
/// Packets that are still under way on the previous path make WireGuard roam back, and the check
/// then tests the wrong path. So a passed check counts only if the next observation of the tunnel
/// shows the new endpoint. WireGuard can even roam back and forth between two observations, so a
/// path on which a filter is likely must pass twice.
final class Trial {
    private final Endpoint previous;
    private int missingPasses;
    private boolean awaitsObservation;

    /// @param previous the endpoint to return to
    /// @param doubtful whether an endpoint of this peer has failed before
    Trial(Endpoint previous, boolean doubtful) {
        this.previous = previous;
        this.missingPasses = doubtful ? 2 : 1;
    }

    Endpoint previous() {
        return previous;
    }

    void checkPassed() {
        awaitsObservation = true;
    }

    boolean awaitsObservation() {
        return awaitsObservation;
    }

    /// Notes that the tunnel still uses the new endpoint, and returns whether the trial has passed.
    boolean observed() {
        missingPasses -= awaitsObservation ? 1 : 0;
        awaitsObservation = false;
        return missingPasses == 0;
    }
}
