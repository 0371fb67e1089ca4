// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// An endpoint that was chosen for a peer, and that the tunnel does not show yet. Immutable.
///
/// @param newSession what the handshakes at the previous endpoint require of the switch
/// @param writtenAt null until the reconciler has set the endpoint in the tunnel
record EndpointWrite(Endpoint endpoint, NewSession newSession, @Nullable PathTime writtenAt) {
    EndpointWrite written(Endpoint written, PathTime now) {
        return writtenAt == null && written.equals(endpoint)
                ? new EndpointWrite(endpoint, newSession, now)
                : this;
    }

    /// Whether the tunnel shows the endpoint, or has had its time and must have roamed since.
    boolean isOver(@Nullable Endpoint observed, PathTime now) {
        return endpoint.equals(observed)
                || (writtenAt != null && now.since(writtenAt) >= Timings.ENDPOINT_WRITE);
    }
}
