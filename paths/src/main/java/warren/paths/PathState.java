// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// The state of the path to one peer. [#next] is its only transition function, and [PeerPath] turns
/// probes, checks and the tunnel's counters into its events. Immutable.
sealed interface PathState {
    /// The endpoint in use; null while the tunnel has none for the peer.
    @Nullable Endpoint endpoint();

    /// The peer answers, or has been sent nothing to answer.
    record Working(@Nullable Endpoint endpoint) implements PathState {}

    /// Like [Working], but the endpoint has failed a [TunnelCheck] and has not passed one since.
    /// Relay selection does not rely on such an endpoint.
    record Unproven(Endpoint endpoint) implements PathState {}

    /// The traffic has moved from a working endpoint to a better one, and moves back unless the new
    /// endpoint passes its check.
    ///
    /// Packets that are still under way on the previous path make WireGuard roam back, and the
    /// check then tests the wrong path. So a passed check counts only if the next observation of
    /// the tunnel shows the new endpoint. WireGuard can even roam back and forth between two
    /// observations, so the check must pass twice if any endpoint of the peer has failed before.
    record Trial(Endpoint endpoint, Endpoint previous, int missingPasses, boolean awaitsObservation)
            implements PathState {}

    /// The states in which the endpoint in use is presumed not to work, so any other is welcome.
    sealed interface Lost extends PathState {
        PathTime since();
    }

    /// The peer does not answer. Every path starts in this state.
    record Searching(@Nullable Endpoint endpoint, PathTime since) implements Lost {}

    /// The endpoint has failed its check, or is the relay of a former member. Packets from that
    /// endpoint do not end this state, because a filter may pass some of them.
    record Failed(Endpoint endpoint, PathTime since) implements Lost {}

    sealed interface Event {}

    /// The events that leave the endpoint as it is, except for the failure of a [Trial].
    enum Signal implements Event {
        /// The tunnel has received a packet from the peer, or a probe was answered.
        HEARD,
        /// Traffic has gone unanswered for [Timings#UNANSWERED].
        UNANSWERED,
        CHECK_PASSED,
        CHECK_FAILED,
        /// The tunnel was observed, and still has the same endpoint.
        OBSERVED,
        /// The relay in use is no longer a member, and another relay is usable.
        RELAY_DEPARTED,
        /// The endpoint's last failure is older than [Timings#FAILURE_MEMORY].
        FAILURE_FORGOTTEN
    }

    /// The endpoint has changed, and nothing shows that the new endpoint works. Either WireGuard
    /// has roamed, or it is the turn of another candidate.
    record Moved(@Nullable Endpoint to, String reason) implements Event {}

    /// Another endpoint replaces one that is of no use.
    record Replaced(Endpoint by, String reason) implements Event {}

    /// This node or the peer tries a better endpoint than the current one, which works.
    record Upgraded(Endpoint to, String reason) implements Event {}

    /// @param failed the endpoints that have failed a check; only read
    default PathState next(Event event, FailedEndpoints failed, PathTime now) {
        Endpoint at = endpoint();
        return switch (event) {
            case Signal.HEARD -> this instanceof Searching ? inUse(at, failed) : this;
            case Signal.UNANSWERED -> isSteady() ? new Searching(at, now) : this;
            case Signal.CHECK_PASSED ->
                    this instanceof Trial it
                            ? new Trial(it.endpoint, it.previous, it.missingPasses, true)
                            : new Working(at);
            case Signal.CHECK_FAILED ->
                    this instanceof Trial it ? inUse(it.previous, failed) : fail(now);
            case Signal.OBSERVED -> {
                if (!(this instanceof Trial it && it.awaitsObservation)) {
                    yield this;
                }
                yield it.missingPasses == 1
                        ? new Working(at)
                        : new Trial(it.endpoint, it.previous, it.missingPasses - 1, false);
            }
            case Signal.RELAY_DEPARTED -> this instanceof Trial ? this : fail(now);
            case Signal.FAILURE_FORGOTTEN -> this instanceof Unproven ? new Working(at) : this;
            case Moved moved ->
                    this instanceof Lost lost
                            ? new Searching(moved.to, lost.since())
                            : inUse(moved.to, failed);
            case Replaced replaced -> inUse(replaced.by, failed);
            case Upgraded upgraded ->
                    isSteady() && at != null
                            ? new Trial(upgraded.to, at, failed.isEmpty() ? 1 : 2, false)
                            : this;
        };
    }

    private boolean isSteady() {
        return this instanceof Working || this instanceof Unproven;
    }

    private static PathState inUse(@Nullable Endpoint endpoint, FailedEndpoints failed) {
        return endpoint != null && failed.contains(endpoint)
                ? new Unproven(endpoint)
                : new Working(endpoint);
    }

    private PathState fail(PathTime now) {
        Endpoint at = endpoint();
        return at == null ? this : new Failed(at, this instanceof Lost lost ? lost.since() : now);
    }
}
