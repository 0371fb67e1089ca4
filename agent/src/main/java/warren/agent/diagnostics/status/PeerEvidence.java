// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.PathSide;

/// The result of testing the path to a peer.
///
/// @param handle identifies the peer in a command
/// @param port the UDP port of the peer's tunnel
/// @param route what is wrong with this host's routes to the peer; null if nothing is
/// @param secrets what join exchanges showed about the peer's secrets; null if no mismatch
/// @param unresolved the host names among the peer's endpoints that this host cannot resolve
/// @param silentRelays the names of the peer's relays; empty if this node reaches any of them
/// @param possibleRelays the names of the answering members that could relay to the peer
/// @param successor the node that now advertises the peer's endpoints, which may be the local node;
///     null if there is no such node
/// @param remote what the peer's agent reports, asked directly or through another member; null if
///     it could not be asked
public record PeerEvidence(
        SilentPeer silentPeer,
        Instant tested,
        String handle,
        int port,
        Set<Fact> facts,
        @Nullable Diagnosis route,
        @Nullable Diagnosis secrets,
        List<String> unresolved,
        List<String> silentRelays,
        List<String> possibleRelays,
        @Nullable NodeRecord successor,
        @Nullable PathSide remote) {
    /// What a test can establish.
    public enum Fact {
        /// The peer's kernel answers a ping through the tunnel.
        PING_REPLY,
        /// The peer's agent answers through the tunnel.
        AGENT_REPLY,
        /// The peer's report came through another member, so it covers no container.
        REPORT_FORWARDED,
        /// The peer's agent answers a probe on WireGuard's port, outside the tunnel.
        PROBE_REPLY,
        /// A probe to WireGuard's port was not answered. Relayed paths cannot be probed.
        PROBE_LOST,
        /// This fact and the next three mirror the path's [warren.paths.TunnelHealth].
        ECHOES_DROPPED,
        FILTERED,
        SMALL_ONLY,
        LOSSY,
        JOIN_PORT_OPEN,
        JOIN_PORT_REFUSED,
        /// The join port is open, but no program handles the connection.
        JOIN_PORT_UNATTENDED,
        /// The peer's WireGuard packets still arrive here, long after the peer stopped answering.
        STILL_SENDING,
        /// The path is a WebSocket connection from end to end.
        OVER_WEBSOCKET,
        /// Neither node has an address that the other can be expected to reach.
        BOTH_BEHIND_NAT,
        /// This node is a worker, and no admin has a public address. A node learns of its eviction
        /// only by connecting to an admin's join port.
        NO_PUBLIC_ADMIN,

        /// The cluster has no entry point for nodes without UDP.
        NO_ENTRY_POINT,
        /// See [EntryPointCause#needsEntryPoint].
        NEEDS_ENTRY_POINT,
        /// This node reaches an entry point other than the peer, but only over WebSocket.
        USES_ENTRY_POINT,
        /// The peer has only IPv4, and this node has only IPv6.
        ONLY_IPV4,
        /// The peer has only IPv6, and this node has only IPv4.
        ONLY_IPV6,
        /// The peer's record names none of this node's secrets.
        NO_COMMON_SECRET
    }

    public PeerEvidence {
        facts = Set.copyOf(facts);
        unresolved = List.copyOf(unresolved);
        silentRelays = List.copyOf(silentRelays);
        possibleRelays = List.copyOf(possibleRelays);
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

    /// Whether the peer's tunnel and agent both run, but the agent is silent inside the tunnel.
    boolean looksFirewalled() {
        // An open join port proves nothing: the kernel accepts connections even for a frozen agent.
        boolean agentRuns = has(Fact.PROBE_REPLY) || (remote != null && !has(Fact.PROBE_LOST));
        return agentRuns && has(Fact.PING_REPLY) && !has(Fact.AGENT_REPLY);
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
    public List<Diagnosis> remoteFindings() {
        return remote == null
                ? List.of()
                : remote.diagnoses().stream().map(each -> each.on(name())).toList();
    }
}
