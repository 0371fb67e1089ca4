// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.PathEnd;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Finding;

/// The result of testing the path to a peer.
///
/// @param handle identifies the peer in a command
/// @param port the UDP port of its tunnel
/// @param route what is wrong with this host's routes to it; null if nothing is
/// @param secrets what join exchanges showed about its cluster secrets; null if no mismatch
/// @param unresolved the host names among its endpoints for which this host gets no address
/// @param silentRelays the names of its relays if this node reaches none of them; otherwise empty
/// @param successor the node, possibly this one, that now advertises its endpoints; null if none
///     does
/// @param remote what its agent reports, asked directly or through another member; null if it could
///     not be asked
public record PeerEvidence(
        SilentPeer silentPeer,
        Instant tested,
        String handle,
        int port,
        Set<Fact> facts,
        @Nullable Finding route,
        @Nullable Finding secrets,
        List<String> unresolved,
        List<String> silentRelays,
        @Nullable NodeRecord successor,
        @Nullable PathEnd remote) {
    /// What a test can establish.
    public enum Fact {
        /// Its kernel answers a ping through the tunnel.
        PING_REPLY,
        /// Its agent answers through the tunnel.
        AGENT_REPLY,
        /// Its agent answers a probe on WireGuard's port, outside the tunnel.
        PROBE_REPLY,
        /// Such a probe was sent and not answered. Relayed paths cannot be probed.
        PROBE_LOST,
        /// Its path has failed the periodic check, as [warren.agent.map.TunnelHealth] describes.
        ECHOES_DROPPED,
        FILTERED,
        SMALL_ONLY,
        LOSSY,
        JOIN_PORT_OPEN,
        JOIN_PORT_REFUSED,
        /// Its WireGuard packets still arrive here, long after it stopped answering.
        STILL_SENDING,
        /// The path is a WebSocket connection from end to end.
        OVER_WEBSOCKET,
        /// Neither node has an address that the other can be expected to reach.
        BOTH_BEHIND_NAT,
        /// The cluster has no entry point for nodes without UDP.
        NO_ENTRY_POINT,
        /// See [EntryPointCause#needsEntryPoint].
        NEEDS_ENTRY_POINT,
        /// Its record names none of this node's secrets.
        NO_COMMON_SECRET
    }

    public PeerEvidence {
        facts = Set.copyOf(facts);
        unresolved = List.copyOf(unresolved);
        silentRelays = List.copyOf(silentRelays);
    }

    public boolean has(Fact fact) {
        return facts.contains(fact);
    }

    boolean hasFailedCheck() {
        return has(Fact.FILTERED) || has(Fact.SMALL_ONLY) || has(Fact.LOSSY);
    }

    /// Whether the tunnel carries packets in both directions.
    public boolean isConnected() {
        return has(Fact.PING_REPLY) || has(Fact.AGENT_REPLY);
    }

    /// Whether anything authenticated has recently come from the peer, by any path.
    boolean isRunning() {
        return isConnected() || remote != null || has(Fact.PROBE_REPLY) || has(Fact.STILL_SENDING);
    }

    public NodeId id() {
        return silentPeer.id();
    }

    public String name() {
        return silentPeer.member().record().name();
    }

    /// The problems that the peer reports about itself.
    public List<Finding> remoteFindings() {
        return remote == null
                ? List.of()
                : remote.findings().stream().map(each -> each.on(name())).toList();
    }
}
