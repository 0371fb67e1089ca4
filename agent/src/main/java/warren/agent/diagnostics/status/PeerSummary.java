// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.PathInfo;
import warren.net.Endpoint;
import warren.net.port.Loopback;
import warren.paths.Contact;
import warren.paths.SelectedPath;

/// One peer and the path that carries its traffic now. Immutable.
///
/// @param path null if no path carries the peer's traffic
public record PeerSummary(Member member, Contact contact, @Nullable SelectedPath path) {
    static PeerSummary of(NetworkMap map, Member member, Contact contact, Instant now) {
        SelectedPath selected =
                Objects.requireNonNullElse(
                        map.path(member.id()), new SelectedPath.Direct(List.of(), map.mtu()));
        boolean works =
                selected instanceof SelectedPath.Vxlan
                        || (contact.hasSession(now) && !map.tunnelHealth(member.id()).isFailure());
        return new PeerSummary(member, contact, works ? selected : null);
    }

    public String name() {
        return member.record().name();
    }

    public String state() {
        return member.state().name().toLowerCase(Locale.ROOT);
    }

    public PathInfo.Kind pathKind() {
        return switch (path) {
            case null -> PathInfo.Kind.NONE;
            case SelectedPath.Direct _ -> PathInfo.Kind.DIRECT;
            case SelectedPath.Relayed _ -> PathInfo.Kind.RELAYED;
            case SelectedPath.Vxlan _ -> PathInfo.Kind.VXLAN;
            case SelectedPath.WebSocket _ -> PathInfo.Kind.WEBSOCKET;
        };
    }

    public PathInfo pathInfo(NetworkMap map) {
        NodeId by = path == null ? null : path.by();
        return by == null
                ? new PathInfo(pathKind(), null, peerRole())
                : new PathInfo(pathKind(), map.name(by), null);
    }

    /// The peer's role in the current WebSocket connection or, without a path, in the last one.
    private PathInfo.@Nullable Role peerRole() {
        Endpoint endpoint =
                switch (path) {
                    case null -> contact.lastSource();
                    case SelectedPath.WebSocket connection -> connection.local();
                    default -> null;
                };
        return switch (Loopback.role(endpoint)) {
            case null -> null;
            case RELAY -> null;
            case TUNNEL -> PathInfo.Role.ENTRY_POINT;
            case CLIENT -> PathInfo.Role.CLIENT;
        };
    }

    public @Nullable String endpoint() {
        return contact.state() == null ? null : Objects.toString(contact.state().endpoint(), null);
    }

    public @Nullable Long handshakeSeconds(Instant now) {
        Instant last = contact.lastHandshake();
        return last == null ? null : (Long) Math.max(0, Duration.between(last, now).toSeconds());
    }
}
