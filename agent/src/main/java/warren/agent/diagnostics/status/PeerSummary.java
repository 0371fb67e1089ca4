// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.map.NetworkMap;
import warren.agent.map.SelectedPath;
import warren.agent.peer.Contact;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;

/// One peer and the path that carries its traffic now. Immutable.
///
/// @param path null if none does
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

    /// The label of the path in metrics.
    public String pathKind() {
        return switch (path) {
            case null -> "none";
            case SelectedPath.Direct _ -> "direct";
            case SelectedPath.Relayed _ -> "relayed";
            case SelectedPath.Vxlan _ -> "vxlan";
            case SelectedPath.WebSocket _ -> "websocket";
        };
    }

    /// The path as `warren peers` shows it.
    public String pathText(NetworkMap map) {
        NodeId by = path == null ? null : path.by();
        if (by == null) {
            return pathKind();
        }
        return (path instanceof SelectedPath.WebSocket ? "websocket, " : "")
                + "relayed by "
                + map.name(by);
    }

    public @Nullable String endpoint() {
        return contact.state() == null ? null : Objects.toString(contact.state().endpoint(), null);
    }

    public @Nullable Long handshakeSeconds(Instant now) {
        Instant last = contact.lastHandshake();
        return last == null ? null : (Long) Math.max(0, Duration.between(last, now).toSeconds());
    }
}
