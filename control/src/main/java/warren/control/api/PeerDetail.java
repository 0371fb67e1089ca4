// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import org.jspecify.annotations.Nullable;
import warren.control.Message;
import warren.control.PeerStatus;
import warren.control.json.Inline;

/// A peer, with its path as data.
public record PeerDetail(@Inline PeerStatus peer, @Nullable PathInfo pathInfo) implements Message {
    @Override
    public PathInfo pathInfo() {
        return PathInfo.orParse(pathInfo, peer.path());
    }
}
