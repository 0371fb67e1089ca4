// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.ProblemException;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// A device in memory with WireGuard's rules for changes: an allowed IP belongs to one peer.
public final class FakeTunnel implements Tunnel {
    /// What WireGuard sends to begin a session.
    private static final int INITIATION_BYTES = 148;

    private static final class Peer {
        private final PublicKey publicKey;
        private PresharedKey presharedKey = PresharedKey.none();
        private @Nullable Endpoint endpoint;
        private @Nullable Instant lastHandshake;
        private long rxBytes;
        private long txBytes;
        private int persistentKeepalive;
        private final NavigableSet<IpPrefix> allowedIps = new TreeSet<>();

        Peer(PublicKey publicKey) {
            this.publicKey = publicKey;
        }

        PeerState state() {
            return new PeerState(
                    publicKey,
                    new PresharedKey(presharedKey.toBytes()),
                    endpoint,
                    lastHandshake,
                    rxBytes,
                    txBytes,
                    persistentKeepalive,
                    List.copyOf(allowedIps));
        }
    }

    private final @Nullable FakeKernel kernel;
    private final Map<PublicKey, Peer> peers = new LinkedHashMap<>();

    /// What [#route] found since the last change.
    private final Map<IpAddress, PublicKey> found = new HashMap<>();

    private final List<PrivateKey> keyCopies = new ArrayList<>();
    private @Nullable PrivateKey privateKey;
    private @Nullable PublicKey publicKey;
    private @Nullable IOException refusal;
    private UnaryOperator<PeerState> report = UnaryOperator.identity();
    private int listenPort;
    private String name = "wg0";
    private boolean running;
    private boolean broken;
    private int changes;
    private Runnable onChange = () -> {};
    private Consumer<PeerConfig> onPeerChange = _ -> {};
    private @Nullable FakeTunnel devices;

    public FakeTunnel() {
        this(null);
    }

    /// @param kernel gets its interface
    public FakeTunnel(@Nullable FakeKernel kernel) {
        this.kernel = kernel;
    }

    /// How many copies of the private key that [#state] returned have not been wiped.
    public long unwipedKeys() {
        return keyCopies.stream().filter(key -> !key.isDestroyed()).count();
    }

    /// Whether its device fails to start from now on.
    public void setBroken(boolean broken) {
        this.broken = broken;
    }

    /// Makes it reject all changes from now on, or accept them again.
    public void refuse(@Nullable String reason) {
        refusal = reason == null ? null : new IOException(reason);
    }

    /// Refuses all changes as if another program held the port.
    public void takePort() {
        refusal =
                new ProblemException(
                        ProblemCode.TUNNEL_PORT_IN_USE.of("perl uses UDP 51820", "stop it"), null);
    }

    public void onChange(Runnable action) {
        onChange = action;
    }

    /// Reports each addition, change and removal of a peer after it has been applied.
    public void onPeerChange(Consumer<PeerConfig> action) {
        onPeerChange = action;
    }

    public int changes() {
        return changes;
    }

    /// Null while it has no key.
    public @Nullable PublicKey publicKey() {
        return publicKey;
    }

    public int listenPort() {
        return listenPort;
    }

    @Override
    public String kind() {
        return "userspace";
    }

    @Override
    public boolean holdsEndpoints() {
        return true;
    }

    @Override
    public String interfaceName() {
        return name;
    }

    @Override
    public FakeTunnel forDevices() {
        if (devices == null) {
            devices = new FakeTunnel(kernel);
            devices.use(NodeNetwork.DEVICE_LINK);
        }
        return devices;
    }

    @Override
    public void use(String interfaceName) {
        name = interfaceName;
    }

    @Override
    public boolean isStarting() {
        return false;
    }

    @Override
    public Found ensure() throws IOException {
        if (broken) {
            throw new IOException("no /dev/net/tun");
        }
        if (running) {
            return Found.RUNNING;
        }
        running = true;
        if (kernel != null) {
            kernel.addLink(name, "tun", 1420, Kernel.ALIAS);
        }
        return Found.STARTED;
    }

    @Override
    public InterfaceState state() throws IOException {
        requireRunning();
        PrivateKey copy = privateKey == null ? null : new PrivateKey(privateKey.toBytes());
        keyCopies.removeIf(PrivateKey::isDestroyed);
        if (copy != null) {
            keyCopies.add(copy);
        }
        return new InterfaceState(
                copy, listenPort, 0, peers.values().stream().map(Peer::state).map(report).toList());
    }

    /// Changes what [#state] says about each peer, as a compromised process could.
    public void falsifyReports(UnaryOperator<PeerState> falsify) {
        report = falsify;
    }

    @Override
    public void apply(InterfaceConfig change) throws IOException {
        requireRunning();
        if (refusal != null) {
            throw refusal;
        }
        changes++;
        if (change.privateKey() != null) {
            privateKey = new PrivateKey(change.privateKey().toBytes());
            publicKey = new X25519().publicKey(privateKey);
        }
        if (change.listenPort() != null) {
            listenPort = change.listenPort();
        }
        if (change.replacePeers()) {
            removePeers();
        }
        change.peers().forEach(this::apply);
        found.clear();
        onChange.run();
    }

    private void removePeers() {
        List.copyOf(peers.keySet()).forEach(key -> apply(PeerConfig.removal(key)));
    }

    private void apply(PeerConfig change) {
        if (change.remove()) {
            peers.remove(change.publicKey());
            onPeerChange.accept(change);
            return;
        }
        if (change.updateOnly() && !peers.containsKey(change.publicKey())) {
            return;
        }
        Peer peer = peers.computeIfAbsent(change.publicKey(), Peer::new);
        if (change.allowedIps().replace()) {
            peer.allowedIps.clear();
        }
        change.allowedIps().removed().forEach(peer.allowedIps::remove);
        if (!change.allowedIps().added().isEmpty()) {
            peers.values()
                    .forEach(each -> change.allowedIps().added().forEach(each.allowedIps::remove));
            peer.allowedIps.addAll(change.allowedIps().added());
        }
        if (change.presharedKey() != null) {
            peer.presharedKey = new PresharedKey(change.presharedKey().toBytes());
        }
        if (change.endpoint() != null) {
            peer.endpoint = change.endpoint();
        }
        if (change.persistentKeepalive() != null) {
            peer.persistentKeepalive = change.persistentKeepalive();
        }
        onPeerChange.accept(change);
    }

    /// The peer that a packet to this address goes to; null if there is none.
    public @Nullable PublicKey route(IpAddress destination) {
        return found.computeIfAbsent(destination, this::search);
    }

    private @Nullable PublicKey search(IpAddress destination) {
        PublicKey best = null;
        int length = -1;
        for (Peer peer : peers.values()) {
            for (IpPrefix prefix : peer.allowedIps) {
                if (prefix.length() > length && prefix.contains(destination)) {
                    best = peer.publicKey;
                    length = prefix.length();
                }
            }
        }
        return best;
    }

    public @Nullable Endpoint endpoint(PublicKey peer) {
        Peer known = peers.get(peer);
        return known == null ? null : known.endpoint;
    }

    public @Nullable Instant lastHandshake(PublicKey peer) {
        Peer known = peers.get(peer);
        return known == null ? null : known.lastHandshake;
    }

    /// Whether a handshake with `other` can succeed: each has the other as a peer, with the same
    /// preshared key.
    public boolean agreesWith(FakeTunnel other) {
        Peer there = peers.get(other.publicKey);
        Peer here = other.peers.get(publicKey);
        return running
                && other.running
                && there != null
                && here != null
                && there.presharedKey.equals(here.presharedKey);
    }

    /// As if an authenticated packet of the peer had come from there.
    public void roam(PublicKey peer, Endpoint endpoint, @Nullable Instant handshake) {
        Peer known = peers.get(peer);
        if (known != null) {
            known.endpoint = endpoint;
            known.lastHandshake = handshake;
        }
    }

    /// As if a handshake had been sent to the peer, and not answered.
    public void send(PublicKey peer) {
        count(peer, 0, INITIATION_BYTES);
    }

    /// As if so much had been received and sent.
    public void count(PublicKey peer, int received, int sent) {
        Peer known = peers.get(peer);
        if (known != null) {
            known.rxBytes += received;
            known.txBytes += sent;
        }
    }

    @Override
    public void remove() {
        if (running && kernel != null) {
            kernel.removeLink(name);
        }
        running = false;
        removePeers();
        found.clear();
        privateKey = null;
        publicKey = null;
    }

    private void requireRunning() throws IOException {
        if (!running) {
            throw new IOException("no device");
        }
    }

    /// The peers in the format of `wg showconf`, sorted by key.
    public String render() {
        StringBuilder text = new StringBuilder();
        Map<String, Peer> sorted = new TreeMap<>();
        peers.values().forEach(peer -> sorted.put(peer.publicKey.toBase64(), peer));
        for (Peer peer : sorted.values()) {
            text.append("[Peer] ").append(peer.publicKey).append('\n');
            text.append("AllowedIPs = ");
            text.append(
                    peer.allowedIps.stream()
                            .map(IpPrefix::toString)
                            .collect(Collectors.joining(", ")));
            text.append('\n');
            if (peer.endpoint != null) {
                text.append("Endpoint = ").append(peer.endpoint).append('\n');
            }
            if (peer.persistentKeepalive != 0) {
                text.append("PersistentKeepalive = ").append(peer.persistentKeepalive).append('\n');
            }
        }
        return text.toString();
    }
}
