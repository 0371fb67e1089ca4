// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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

/// What every data plane promises the reconciler; each runs the very same tests.
@Timeout(180)
abstract class TunnelContract {
    private static final IpPrefix BLOCK = IpPrefix.parse("10.100.4.0/26");
    private static final IpPrefix SINGLE = IpPrefix.parse("10.100.0.3/32");
    private static final Endpoint ENDPOINT = Endpoint.of(IpAddress.parse("192.0.2.7"), 51820);

    private final PublicKey alpha = new PublicKey(bytes(3));
    private final PublicKey beta = new PublicKey(bytes(5));
    private final PresharedKey preshared = new PresharedKey(bytes(7));

    /// A device that does not run; the same one each time within a test.
    abstract Tunnel tunnel() throws IOException;

    @AfterEach
    void remove() throws IOException {
        tunnel().remove();
    }

    @Test
    void ensuringTwiceStartsOnce() throws IOException {
        assertEquals(Tunnel.Found.STARTED, tunnel().ensure());
        assertEquals(Tunnel.Found.RUNNING, tunnel().ensure());
    }

    @Test
    void aStoppedDeviceFails() {
        assertThrows(IOException.class, () -> tunnel().state());
        assertThrows(IOException.class, () -> tunnel().apply(InterfaceConfig.unchanged()));
    }

    @Test
    void aNewDeviceHasNoKeyAndNoPeers() throws IOException {
        start();
        InterfaceState state = tunnel().state();
        assertNull(state.privateKey());
        assertEquals(List.of(), state.peers());
    }

    @Test
    void readsBackAppliedChanges() throws IOException {
        start();
        PrivateKey key = new PrivateKey(bytes(9));
        tunnel().apply(
                        InterfaceConfig.unchanged()
                                .withPrivateKey(key)
                                .withListenPort(51899)
                                .withPeer(addition(alpha, BLOCK, SINGLE)));
        InterfaceState state = tunnel().state();
        assertEquals(key, state.privateKey());
        assertEquals(51899, state.listenPort());
        PeerState peer = state.peer(alpha).orElseThrow();
        assertEquals(preshared, peer.presharedKey());
        assertEquals(ENDPOINT, peer.endpoint());
        assertEquals(25, peer.persistentKeepalive());
        assertEquals(Set.of(BLOCK, SINGLE), new HashSet<>(peer.allowedIps()));
        assertNull(peer.lastHandshake());
    }

    @Test
    void aChangeKeepsAbsentFields() throws IOException {
        start();
        tunnel().apply(
                        InterfaceConfig.unchanged()
                                .withPeers(
                                        List.of(addition(alpha, BLOCK), addition(beta, SINGLE))));
        PeerState before = tunnel().state().peer(alpha).orElseThrow();
        tunnel().apply(InterfaceConfig.unchanged().withPeer(PeerConfig.removal(beta)));
        assertEquals(before, tunnel().state().peer(alpha).orElseThrow());
        assertTrue(tunnel().state().peer(beta).isEmpty());
    }

    @Test
    void recreatesAPeerInOneChange() throws IOException {
        start();
        tunnel().apply(InterfaceConfig.unchanged().withPeer(addition(alpha, BLOCK)));
        tunnel().apply(
                        InterfaceConfig.unchanged()
                                .withPeers(
                                        List.of(
                                                PeerConfig.removal(alpha),
                                                addition(alpha, SINGLE))));
        assertEquals(List.of(SINGLE), tunnel().state().peer(alpha).orElseThrow().allowedIps());
    }

    @Test
    void anAllowedIpMovesToItsLatestPeer() throws IOException {
        start();
        tunnel().apply(
                        InterfaceConfig.unchanged()
                                .withPeers(
                                        List.of(
                                                addition(alpha, BLOCK, SINGLE),
                                                addition(beta, SINGLE))));
        InterfaceState state = tunnel().state();
        assertEquals(List.of(BLOCK), state.peer(alpha).orElseThrow().allowedIps());
        assertEquals(List.of(SINGLE), state.peer(beta).orElseThrow().allowedIps());
    }

    @Test
    void addsAndRemovesSingleAllowedIps() throws IOException {
        start();
        tunnel().apply(InterfaceConfig.unchanged().withPeer(addition(alpha, SINGLE)));
        PeerConfig change =
                PeerConfig.of(alpha)
                        .updatingOnly()
                        .changingAllowedIps(List.of(SINGLE), List.of(BLOCK));
        tunnel().apply(InterfaceConfig.unchanged().withPeer(change));
        assertEquals(List.of(BLOCK), tunnel().state().peer(alpha).orElseThrow().allowedIps());
    }

    @Test
    void anUpdateDoesNotCreateAPeer() throws IOException {
        start();
        PeerConfig change = PeerConfig.of(alpha).updatingOnly().withPersistentKeepalive(5);
        tunnel().apply(InterfaceConfig.unchanged().withPeer(change));
        assertEquals(List.of(), tunnel().state().peers());
    }

    private void start() throws IOException {
        assertEquals(Tunnel.Found.STARTED, tunnel().ensure());
    }

    private PeerConfig addition(PublicKey key, IpPrefix... allowed) {
        return PeerConfig.of(key)
                .withPresharedKey(preshared)
                .withEndpoint(ENDPOINT)
                .withPersistentKeepalive(25)
                .withAllowedIps(Arrays.asList(allowed));
    }

    private static byte[] bytes(int value) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }
}
