// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// How traffic reaches a peer.
///
/// @param relay the name of the member that forwards; null if none does
/// @param peerRole what the peer is on a WebSocket connection with this node, or was before the
///     connection failed; null on other paths. A restarted agent may forget the earlier role
public record PathInfo(Kind kind, @Nullable String relay, @Nullable Role peerRole) {
    private static final String RELAYED_BY = "relayed by ";

    public PathInfo {
        // A matrix row comes from another member, which may send anything.
        relay = relay == null ? null : Printable.of(relay);
    }

    /// `UNKNOWN` is a kind of a later release.
    public enum Kind {
        NONE,
        DIRECT,
        RELAYED,
        WEBSOCKET,
        VXLAN,
        UNKNOWN;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The two ends of a WebSocket connection.
    public enum Role {
        ENTRY_POINT,
        CLIENT,
        UNKNOWN
    }

    /// For example `direct`, `relayed by NAME` or `websocket, relayed by NAME`.
    public String text() {
        return relay == null
                ? kind.label()
                : (kind == Kind.WEBSOCKET ? "websocket, " : "") + RELAYED_BY + relay;
    }
}
