// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.agent.machine.tunnel.InterfacePeers;
import warren.agent.machine.tunnel.InterfaceWriter;
import warren.agent.machine.tunnel.KeyOwners;
import warren.agent.machine.tunnel.Tunnel;
import warren.agent.machine.tunnel.TunnelKeys;
import warren.agent.machine.tunnel.TunnelLink;
import warren.agent.membership.key.KeySwitch;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.NodeId;
import warren.linux.route.Link;
import warren.net.InterfaceState;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.paths.Contact;
import warren.wireguard.X25519;

/// Keeps the tunnel running, with the map's peers. Confined to the reconcile loop.
public final class TunnelStep {
    private final Tunnel tunnel;
    private final TunnelLink link;
    private final KeyOwners owners;
    private final DesiredPeers desired;
    private final KeySwitch keySwitch;
    private final InterfaceWriter writer;
    private PrivateKey privateKey;
    private PublicKey ownKey;

    /// Whether the peers that an earlier agent left have been read.
    private boolean inspected;

    public TunnelStep(
            Tunnel tunnel,
            Kernel kernel,
            NodeId self,
            PrivateKey privateKey,
            int listenPort,
            TunnelKeys keys,
            KeyOwners owners) {
        this.tunnel = tunnel;
        this.link = new TunnelLink(tunnel, kernel);
        this.owners = owners;
        this.desired = new DesiredPeers(keys, owners);
        this.keySwitch = new KeySwitch(tunnel, self);
        this.writer = new InterfaceWriter(tunnel, listenPort, owners);
        this.privateKey = privateKey;
        this.ownKey = new X25519().publicKey(privateKey);
    }

    /// Gives the tunnel another key with the next [#apply]; the old one is wiped.
    void useKey(PrivateKey key) {
        PrivateKey old = privateKey;
        privateKey = key;
        ownKey = new X25519().publicKey(key);
        old.destroy();
    }

    /// Starts the tunnel if necessary and marks its interface. Refuses another program's.
    Link ensure(Snapshot snapshot) throws IOException {
        link.removeFormer(snapshot);
        link.prepare(snapshot, privateKey);
        Tunnel.Found found = tunnel.ensure();
        desired.resume(found == Tunnel.Found.STARTED ? currentPeers() : List.of());
        if (!inspected) {
            inspected = true;
            owners.inherit(currentPeers());
        }
        return link.mark(snapshot, found);
    }

    private List<PeerState> currentPeers() throws IOException {
        InterfaceState state = tunnel.state();
        state.destroy();
        return state.peers();
    }

    /// Whether a disputed key is unresolved. Only a pass moves it to the next claimant.
    boolean isUndecided() {
        return owners.anyIsUnresolved();
    }

    /// When [#apply] has to check a handshake, or `latestNanos` if that is earlier.
    long handshakeDueNanos(long latestNanos) {
        return keySwitch.dueNanos(latestNanos);
    }

    List<DesiredPeer> desiredPeers(
            NetworkMap map, Function<NodeId, Contact> contacts, Instant now, long nowNanos) {
        return desired.compute(map, contacts, ownKey, now, nowNanos);
    }

    /// Applies the differences between the map and the tunnel.
    ///
    /// @param state the tunnel's, which the caller wipes
    /// @return whether any key or peer was changed
    boolean apply(
            NetworkMap map,
            Function<NodeId, Contact> contacts,
            InterfaceState state,
            Instant now,
            long nowNanos)
            throws IOException {
        List<DesiredPeer> wanted = desiredPeers(map, contacts, now, nowNanos);
        owners.observe(state.peers());
        Map<NodeId, PeerState> peers = InterfacePeers.byNode(map.cluster().id(), state);
        KeySwitch.Result switched =
                keySwitch.apply(privateKey, wanted, state, peers, now, nowNanos);
        if (!switched.changed()) {
            return writer.write(privateKey, wanted, state, peers, switched.recreate())
                    || !Objects.equals(privateKey, state.privateKey());
        }
        InterfaceState after = tunnel.state();
        try {
            Map<NodeId, PeerState> rekeyed = InterfacePeers.byNode(map.cluster().id(), after);
            boolean _ = writer.write(privateKey, wanted, after, rekeyed, Set.of());
            return true;
        } finally {
            after.destroy();
        }
    }
}
