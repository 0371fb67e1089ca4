// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import org.jspecify.annotations.Nullable;
import warren.control.Message;
import warren.control.PeerStatus;
import warren.control.json.Inline;

/// A peer, with its path as data.
///
/// @param forgetAfterSeconds the timeout of an ephemeral peer; null for a permanent one
/// @param acceptsWebSocket whether the peer is an entry point; false if the agent is too old to say
public record PeerDetail(
        @Inline PeerStatus peer,
        @Nullable PathInfo pathInfo,
        boolean ephemeral,
        @Nullable Long forgetAfterSeconds,
        boolean acceptsWebSocket)
        implements Message {
    @Override
    public PathInfo pathInfo() {
        return PathInfo.orParse(pathInfo, peer.path());
    }
}
