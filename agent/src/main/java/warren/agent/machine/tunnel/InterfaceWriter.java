// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.kernel.PortHolder;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.tunnel.uapi.UapiException;

/// Applies the difference between the desired and the actual configuration to the tunnel. Confined
/// to the reconcile loop.
public record InterfaceWriter(Tunnel tunnel, int listenPort, KeyOwners owners) {
    private static final Logger LOG = System.getLogger(InterfaceWriter.class.getName());

    /// The key of a temporary peer that holds the allowed IPs of peers while they are recreated.
    /// For an address without a peer, the kernel answers "host unreachable", which fails new TCP
    /// connections. This public key is a hash, so no matching private key is known.
    private static final PublicKey PLACEHOLDER =
            new PublicKey(LabelledHash.of(32, "warren placeholder peer"));

    /// @param byNode the peers in `state`, by node ID
    /// @param recreate peers to remove and add again
    /// @return whether any peer was changed
    public boolean write(
            PrivateKey privateKey,
            List<DesiredPeer> desiredPeers,
            InterfaceState state,
            Map<NodeId, PeerState> byNode,
            Set<PublicKey> recreate)
            throws IOException {
        // Always set the port: a tunnel reports a failed bind only when the port is set.
        InterfaceConfig change = InterfaceConfig.unchanged().withListenPort(listenPort);
        if (!Objects.equals(privateKey, state.privateKey())) {
            change = change.withPrivateKey(privateKey);
        }
        List<PeerConfig> peers = peerChanges(desiredPeers, state.peers(), byNode, recreate);
        apply(tunnel, change.withPeers(peers));
        if (!peers.isEmpty()) {
            LOG.log(
                    Level.DEBUG,
                    "tunnel changed interface={0} peers={1}",
                    tunnel.interfaceName(),
                    peers.size());
        }
        return !peers.isEmpty();
    }

    private List<PeerConfig> peerChanges(
            List<DesiredPeer> desiredPeers,
            List<PeerState> actual,
            Map<NodeId, PeerState> byNode,
            Set<PublicKey> recreate) {
        List<PeerConfig> changes = new ArrayList<>();
        List<PeerState> kept = new ArrayList<>();
        for (PeerState peer : actual) {
            if (recreate.contains(peer.publicKey()) && peer.endpoint() != null) {
                changes.add(
                        PeerConfig.of(PLACEHOLDER)
                                .withEndpoint(peer.endpoint())
                                .changingAllowedIps(List.of(), peer.allowedIps()));
            }
            if (owners.isAnothers(peer) || recreate.contains(peer.publicKey())) {
                changes.add(PeerConfig.removal(peer.publicKey()));
            } else {
                kept.add(peer);
            }
        }
        changes.addAll(PeerPlan.changes(desiredPeers, kept, byNode, tunnel.holdsEndpoints()));
        if (!recreate.isEmpty()) {
            changes.add(PeerConfig.removal(PLACEHOLDER));
        }
        return changes;
    }

    /// Applies a change that sets the listen port. If the port is in use, the exception names the
    /// program that holds the port.
    public static void apply(Tunnel tunnel, InterfaceConfig change) throws IOException {
        try {
            tunnel.apply(change);
        } catch (UapiException | NetlinkException e) {
            if (errno(e) == Errno.EADDRINUSE) {
                int port = Objects.requireNonNull(change.listenPort());
                throw new ProblemException(portTaken(PortHolder.UDP.name(port), port), e);
            }
            throw e;
        }
    }

    private static int errno(IOException refusal) {
        return switch (refusal) {
            case UapiException userspace -> userspace.errno();
            case NetlinkException kernel -> kernel.errno();
            default -> 0;
        };
    }

    static Diagnosis portTaken(String holder, int port) {
        return ProblemCode.TUNNEL_PORT_IN_USE
                .of("the tunnel cannot listen on its port")
                .because(holder + " uses UDP " + port)
                .fix("stop that program")
                .fix("choose another port in " + AgentConfig.FILE + " and restart the agent");
    }
}
