// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.Snapshot;
import warren.agent.member.Ownership;
import warren.agent.path.Paths;
import warren.agent.path.SelectedPath;
import warren.agent.tunnel.DesiredPeer;
import warren.agent.tunnel.KeyOwners;
import warren.agent.tunnel.PeerWatch;
import warren.agent.tunnel.Tunnel;
import warren.agent.tunnel.TunnelKeys;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeId;
import warren.cluster.secret.ClusterSecret;
import warren.control.Finding;
import warren.linux.route.Link;
import warren.net.DeviceState;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// The part of reconciling that makes the tunnel run and its peers what they should be. Confined to
/// the reconcile loop.
public final class TunnelStep {

    private final Tunnel tunnel;
    private final TunnelLink link;
    private PrivateKey privateKey;
    private PublicKey ownKey;
    private final DeviceWriter writer;
    private final KeySwitch keySwitch;
    private final TunnelKeys keys;
    private final Paths paths;
    private final ObservedPeers observed;
    private final DesiredPeers desired;
    private List<DesiredPeer> applied = List.of();

    /// Whether the peers were seen that an earlier agent left.
    private boolean inspected;

    private final KeyOwners owners;

    /// @param observer receives the device's state at every look; the keys are wiped afterwards
    public TunnelStep(
            Tunnel tunnel,
            Kernel kernel,
            ClusterId cluster,
            NodeId self,
            PrivateKey privateKey,
            int listenPort,
            TunnelKeys keys,
            KeyOwners owners,
            Paths paths,
            BiConsumer<DeviceState, Map<NodeId, PeerState>> observer) {
        this.tunnel = tunnel;
        this.link = new TunnelLink(tunnel, kernel);
        this.privateKey = privateKey;
        this.ownKey = new X25519().publicKey(privateKey);
        this.writer = new DeviceWriter(tunnel, listenPort, owners, paths.trials());
        this.keySwitch = new KeySwitch(tunnel, self);
        this.keys = keys;
        this.owners = owners;
        this.paths = paths;
        this.observed = new ObservedPeers(cluster, paths.trials(), observer);
        this.desired = new DesiredPeers(keys, owners, paths);
    }

    /// Gives the device another key with the next [#apply]; the old one is wiped.
    public void useKey(PrivateKey key) {
        PrivateKey old = privateKey;
        privateKey = key;
        ownKey = new X25519().publicKey(key);
        old.destroy();
    }

    /// Which secrets hold, newest first.
    void useSecrets(List<ClusterSecret> secrets) {
        keys.use(secrets);
    }

    /// The name of its link, which need not be there yet.
    String interfaceName() {
        return tunnel.interfaceName();
    }

    /// Called on any thread.
    public boolean isStarting() {
        return tunnel.isStarting();
    }

    boolean isReplacing() {
        return tunnel.isReplacing();
    }

    DeviceState state() throws IOException {
        return tunnel.state();
    }

    /// Makes the tunnel run and its interface carry our mark; refuses one that is not ours.
    Link ensure(Snapshot snapshot) throws IOException {
        link.prepare(snapshot, privateKey);
        Tunnel.Found found = tunnel.ensure();
        desired.resume(found == Tunnel.Found.STARTED ? currentPeers() : Map.of());
        if (!inspected) {
            inspected = true;
            DeviceState state = tunnel.state();
            owners.inherit(state.peers());
            state.destroy();
        }
        return link.mark(snapshot, found);
    }

    private Map<NodeId, PeerState> currentPeers() throws IOException {
        DeviceState state = tunnel.state();
        Map<NodeId, PeerState> peers = observed.byNode(state);
        state.destroy();
        return peers;
    }

    List<DesiredPeer> desiredPeers(
            Ownership facts, Map<NodeId, SelectedPath> selectedPaths, long nowNanos) {
        return desired.compute(facts, selectedPaths, ownKey, nowNanos);
    }

    /// Whether members take turns with a key: only a pass gives the next its turn.
    boolean isUndecided() {
        return owners.anyIsUnresolved();
    }

    /// Keys that several members announce, in sentences. Called from any thread.
    public List<Finding> disputes() {
        return owners.problems();
    }

    /// Whether endpoints are on trial, which [#reapply] looks after between passes.
    boolean isTrying(Instant now) {
        return paths.trials().isTrying()
                || contacts().values().stream().anyMatch(contact -> contact.isSilent(now));
    }

    /// What is known of the exchange with each peer. Called from any thread.
    Map<NodeId, PeerWatch.Contact> contacts() {
        return observed.contacts();
    }

    Map<NodeId, PeerState> recentPeers() {
        return observed.latest();
    }

    /// Looks which peers have answered since the last look, and changes nothing.
    void observePeers(Instant now) throws IOException {
        DeviceState state = tunnel.state();
        observed.observe(state, now).forEach((id, peer) -> paths.trials().hear(id, peer, now));
        state.destroy();
    }

    /// Applies what the last pass wished once more.
    void reapply(Instant now, long nowNanos) throws IOException {
        apply(applied, now, nowNanos);
    }

    /// When [#reapply] has to check a handshake, or `latestNanos` if that is earlier.
    long handshakeDueNanos(long latestNanos) {
        return keySwitch.dueNanos(latestNanos);
    }

    /// Applies the differences between what the device has and what it should have.
    void apply(List<DesiredPeer> peersWanted, Instant now, long nowNanos) throws IOException {
        applied = List.copyOf(peersWanted);
        DeviceState state = tunnel.state();
        try {
            owners.observe(state.peers());
            Map<NodeId, PeerState> peers = observed.observe(state, now);
            desired.observe(peers, now);
            KeySwitch.Result switched =
                    keySwitch.apply(privateKey, peersWanted, state, peers, now, nowNanos);
            boolean newKeys = switched.changed() || !Objects.equals(privateKey, state.privateKey());
            if (switched.changed()) {
                state.destroy();
                state = tunnel.state();
                peers = observed.byNode(state);
            }
            if (writer.write(privateKey, peersWanted, state, peers, switched.recreate(), now)
                    || newKeys) {
                observePeers(now); // new peers are asked at once
            }
        } finally {
            state.destroy();
        }
    }
}
