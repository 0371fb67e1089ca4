// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.config.AgentConfig;
import warren.agent.kernel.Change;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.NodeNetwork;
import warren.agent.kernel.Snapshot;
import warren.agent.member.Ownership;
import warren.agent.path.Paths;
import warren.agent.path.Way;
import warren.agent.tunnel.KeyOwners;
import warren.agent.tunnel.PeerPlan;
import warren.agent.tunnel.PeerWatch;
import warren.agent.tunnel.PeerWish;
import warren.agent.tunnel.Tunnel;
import warren.agent.tunnel.TunnelKeys;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.secret.ClusterSecret;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.route.Link;
import warren.net.DeviceConfig;
import warren.net.DeviceState;
import warren.net.Endpoint;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.tunnel.uapi.UapiException;
import warren.wireguard.X25519;

/// The part of reconciling that makes the tunnel run and its peers what they should be. Confined to
/// the reconcile loop.
public final class TunnelStep {
    private static final Logger LOG = System.getLogger(TunnelStep.class.getName());

    /// Shorter than the 30 s after which common NATs forget a UDP mapping.
    private static final int KEEPALIVE_SECONDS = 25;

    /// Has WireGuard try for a handshake at once where that is to show whose a key is.
    private static final int ASKING_SECONDS = 5;

    /// The kinds of link that a tunnel of ours can be, see [Tunnel#kind()].
    private static final List<String> TUNNEL_KINDS = List.of("tun", "wireguard");

    private final Tunnel tunnel;
    private final Kernel kernel;
    private PrivateKey privateKey;
    private PublicKey ownKey;
    private final int listenPort;
    private final TunnelKeys keys;
    private final Paths paths;
    private final Consumer<DeviceState> observer;
    private List<PeerWish> applied = List.of();

    /// Whether the peers were seen that an earlier agent left.
    private boolean hasLooked;

    private final KeyOwners owners;
    private final PeerWatch watch = new PeerWatch();

    /// Whom no session leads to, as the last pass found. Keys and not members: a peer is a key.
    private Set<PublicKey> quiet = Set.of();

    /// The peers that a new device has taken over with a keepalive, which starts their handshake
    /// when the link comes up at the end of the pass. Empty in later passes.
    private Set<PublicKey> resuming = Set.of();

    /// @param observer receives the device's state at every look; the keys are wiped afterwards
    public TunnelStep(
            Tunnel tunnel,
            Kernel kernel,
            PrivateKey privateKey,
            int listenPort,
            TunnelKeys keys,
            KeyOwners owners,
            Paths paths,
            Consumer<DeviceState> observer) {
        this.tunnel = tunnel;
        this.kernel = kernel;
        this.privateKey = privateKey;
        this.ownKey = new X25519().publicKey(privateKey);
        this.listenPort = listenPort;
        this.keys = keys;
        this.owners = owners;
        this.paths = paths;
        this.observer = observer;
    }

    /// Gives the device another key from the next pass on; the old one is wiped.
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
        removeFormer(snapshot);
        Link before = snapshot.link(tunnel.interfaceName());
        if (before != null && !Snapshot.isOurs(before) && !tunnel.isStarting() && !holdsOurKey()) {
            throw new IOException(
                    "interface "
                            + before.name()
                            + " already exists and is not Warren's; remove it, or restart the agent"
                            + " to use another name");
        }
        Tunnel.Found found = tunnel.ensure();
        resuming = found == Tunnel.Found.STARTED ? peersWithKeepalive() : Set.of();
        if (!hasLooked) {
            hasLooked = true;
            DeviceState state = tunnel.state();
            owners.inherit(state.peers());
            state.destroy();
        }
        if (before != null && found == Tunnel.Found.RUNNING && Snapshot.isOurs(before)) {
            return before;
        }
        Link link = kernel.snapshot().link(tunnel.interfaceName());
        if (link == null) {
            throw new IOException(
                    "interface "
                            + tunnel.interfaceName()
                            + " is missing although its device is running");
        }
        if (!Snapshot.isOurs(link)) {
            kernel.apply(new Change.SetLink(link.index(), NodeNetwork.marked()));
        }
        return link;
    }

    private Set<PublicKey> peersWithKeepalive() throws IOException {
        DeviceState state = tunnel.state();
        Set<PublicKey> found =
                state.peers().stream()
                        .filter(peer -> peer.persistentKeepalive() > 0)
                        .map(PeerState::publicKey)
                        .collect(Collectors.toSet());
        state.destroy();
        return found;
    }

    /// Removes tunnels of ours with other names, as after the setting was changed. The device of
    /// one ends with its interface.
    private void removeFormer(Snapshot snapshot) throws IOException {
        for (Link link : snapshot.links()) {
            boolean former =
                    Snapshot.isOurs(link)
                            && TUNNEL_KINDS.contains(String.valueOf(link.kind()))
                            && !link.name().equals(tunnel.interfaceName());
            if (former) {
                kernel.apply(new Change.DeleteLink(link.index()));
                LOG.log(Level.INFO, "former tunnel removed interface={0}", link.name());
            }
        }
    }

    private boolean holdsOurKey() {
        try {
            DeviceState state = tunnel.state();
            boolean ours = Objects.equals(privateKey, state.privateKey());
            state.destroy();
            return ours;
        } catch (IOException _) {
            // Nobody answers for the interface: it is not one of our devices.
            return false;
        }
    }

    /// The peers that the facts ask for.
    ///
    /// @param ways to each expected member
    List<PeerWish> wishes(Ownership facts, Map<NodeId, Way> ways, long nowNanos) {
        keys.retain(facts.expected().stream().map(peer -> peer.record().identity()).toList());
        List<PeerWish> wishes = new ArrayList<>();
        for (Member member : owners.owning(facts.expected(), ownKey, nowNanos)) {
            Way way = ways.get(member.id());
            List<Endpoint> endpoints = way == null ? List.of() : way.endpoints();
            wishes.add(
                    new PeerWish(
                            key(member),
                            keys.with(member.record(), quiet.contains(key(member)), nowNanos),
                            facts.allowedIps(member.record()),
                            endpoints,
                            keepalive(key(member))));
        }
        return wishes;
    }

    private int keepalive(PublicKey peer) {
        if (owners.isOpen(peer)) {
            return ASKING_SECONDS;
        }
        return paths.hasNat(peer) || resuming.contains(peer) ? KEEPALIVE_SECONDS : 0;
    }

    private static PublicKey key(Member member) {
        return member.record().content().wireguardKey();
    }

    /// Whether members take turns with a key: only a pass gives the next its turn.
    boolean isUndecided() {
        return owners.anyIsOpen();
    }

    /// Keys that several members announce, in sentences. Called from any thread.
    public List<String> disputes() {
        return owners.problems();
    }

    /// Whether endpoints are on trial, which [#again] looks after between passes.
    boolean isTrying(Instant now) {
        return paths.trials().isTrying()
                || contacts().values().stream().anyMatch(contact -> contact.isSilent(now));
    }

    private boolean isSilent(PublicKey key, Instant now) {
        PeerWatch.Contact contact = contacts().get(key);
        return contact != null && contact.isSilent(now);
    }

    /// What is known of the exchange with each peer. Called from any thread.
    Map<PublicKey, PeerWatch.Contact> contacts() {
        return watch.contacts();
    }

    /// Looks which peers have answered since the last look, and changes nothing.
    void look(Instant now) throws IOException {
        DeviceState state = tunnel.state();
        observe(state, now);
        state.peers().forEach(peer -> paths.trials().hear(peer, now));
        state.destroy();
    }

    private void observe(DeviceState state, Instant now) {
        watch.observe(state.peers(), now);
        observer.accept(state);
    }

    /// Applies what the last pass wished once more.
    void again(Instant now) throws IOException {
        apply(applied, now);
    }

    /// Applies the differences between what the device has and what it should have.
    void apply(List<PeerWish> wishes, Instant now) throws IOException {
        applied = List.copyOf(wishes);
        DeviceState state = tunnel.state();
        try {
            // Also where it is as it should be: only then does a device that found its port taken
            // say so.
            DeviceConfig change = DeviceConfig.unchanged().withListenPort(listenPort);
            if (!Objects.equals(privateKey, state.privateKey())) {
                change = change.withPrivateKey(privateKey);
            }
            owners.observe(state.peers());
            observe(state, now);
            paths.trials().distrust(key -> isSilent(key, now));
            List<PeerConfig> peers = peerChanges(wishes, state.peers(), now);
            quiet =
                    state.peers().stream()
                            .filter(peer -> !PeerState.isFresh(peer.lastHandshake(), now))
                            .map(PeerState::publicKey)
                            .collect(Collectors.toSet());
            apply(change.withPeers(peers));
            if (!peers.isEmpty()) {
                look(now); // new peers are asked at once
                LOG.log(
                        Level.DEBUG,
                        "tunnel changed interface={0} peers={1}",
                        tunnel.interfaceName(),
                        peers.size());
            }
        } finally {
            state.destroy();
        }
    }

    private List<PeerConfig> peerChanges(
            List<PeerWish> wishes, List<PeerState> actual, Instant now) {
        List<PeerConfig> changes = new ArrayList<>();
        List<PeerState> kept = new ArrayList<>();
        for (PeerState peer : actual) {
            if (owners.isAnothers(peer)) {
                changes.add(PeerConfig.removal(peer.publicKey()));
            } else {
                kept.add(peer);
            }
        }
        changes.addAll(
                PeerPlan.changes(wishes, kept, paths.trials(), tunnel.holdsEndpoints(), now));
        return changes;
    }

    private void apply(DeviceConfig change) throws IOException {
        try {
            tunnel.apply(change);
        } catch (UapiException | NetlinkException e) {
            if (errno(e) == Errno.EADDRINUSE) {
                throw new IOException(
                        "another program uses UDP "
                                + listenPort
                                + "; stop it, or choose another port in "
                                + AgentConfig.FILE,
                        e);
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

    /// The state of one peer, or null where the device does not have it, or for another member.
    public static @Nullable PeerState find(DeviceState state, Member member) {
        return state.peer(key(member)).filter(peer -> KeyOwners.isOf(member, peer)).orElse(null);
    }
}
