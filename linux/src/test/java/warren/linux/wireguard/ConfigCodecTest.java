// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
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

/// What is sent equals what `wg` sends, and is complete however many requests it takes.
class ConfigCodecTest {
    private static final int MAX_ATTRIBUTE = 0xffff;

    // wg set wg1 private-key 08…48 listen-port 51820 fwmark 0x51
    //   peer eB+q… preshared-key 07… endpoint 192.0.2.2:51820 persistent-keepalive 25
    //     allowed-ips 10.100.0.3/32,10.100.4.0/26,fd00::3/128
    //   peer 09… endpoint [2001:db8::7]:51900 allowed-ips ''
    //   peer 0b… remove
    @Test
    void aChangeIsSentAsWgSendsIt() {
        InterfaceConfig change =
                InterfaceConfig.unchanged()
                        .withPrivateKey(new PrivateKey(Captured.key(8)))
                        .withListenPort(51820)
                        .withFwmark(0x51)
                        .withPeers(
                                List.of(
                                        PeerConfig.of(
                                                        PublicKey.ofBase64(
                                                                "eB+quQhDAVDazN1vnWxQhuNPc6k+u6onF2XlA27fxRk="))
                                                .withPresharedKey(new PresharedKey(Captured.key(7)))
                                                .withEndpoint(endpoint("192.0.2.2", 51820))
                                                .withPersistentKeepalive(25)
                                                .withAllowedIps(
                                                        List.of(
                                                                IpPrefix.parse("10.100.0.3/32"),
                                                                IpPrefix.parse("10.100.4.0/26"),
                                                                IpPrefix.parse("fd00::3/128"))),
                                        PeerConfig.of(new PublicKey(Captured.key(9)))
                                                .withEndpoint(endpoint("2001:db8::7", 51900))
                                                .withAllowedIps(List.of()),
                                        PeerConfig.removal(new PublicKey(Captured.key(11)))));
        List<PayloadWriter> requests = ConfigCodec.encode("wg1", change);
        assertEquals(1, requests.size());
        assertEquals(
                HexFormat.of().formatHex(Captured.lines("request").getFirst()),
                HexFormat.of().formatHex(requests.getFirst().toByteArray()));
    }

    private static Endpoint endpoint(String address, int port) {
        return Endpoint.of(IpAddress.parse(address), port);
    }

    @Test
    void aThousandPeersTakeSeveralRequestsAndTheDeviceIsSetOnce() {
        List<PeerConfig> peers = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            peers.add(peer(i, prefixes(i, 2)));
        }
        InterfaceConfig change =
                InterfaceConfig.unchanged().withListenPort(51820).replacingPeers().withPeers(peers);
        List<InterfaceConfig> parts = ConfigCodec.split(change);
        assertTrue(parts.size() > 2, "parts: " + parts.size());
        assertEquals(change.withPeers(parts.getFirst().peers()), parts.getFirst());
        for (InterfaceConfig part : parts.subList(1, parts.size())) {
            assertEquals(InterfaceConfig.unchanged().withPeers(part.peers()), part);
        }
        assertEquals(peers, arrive(change).stream().map(ConfigCodecTest::asConfig).toList());
    }

    /// A peer too large for one request, between two small ones.
    @Test
    void peerWithManyAllowedIpsSpansRequests() {
        List<PeerConfig> peers =
                List.of(
                        peer(1, prefixes(1, 1)),
                        peer(2, prefixes(2, 5000)),
                        peer(3, prefixes(3, 1)));
        InterfaceConfig change = InterfaceConfig.unchanged().withPeers(peers);
        assertEquals(peers, arrive(change).stream().map(ConfigCodecTest::asConfig).toList());
        for (InterfaceConfig part : ConfigCodec.split(change)) {
            for (PeerConfig peer : part.peers()) {
                boolean goesOn = !peers.stream().anyMatch(it -> startsAs(it, peer));
                assertEquals(goesOn, peer.updateOnly(), "a peer that is gone is not made again");
                assertEquals(!goesOn, peer.allowedIps().replace(), "what it got is kept");
            }
        }
    }

    private static boolean startsAs(PeerConfig whole, PeerConfig part) {
        return whole.publicKey().equals(part.publicKey())
                && whole.allowedIps()
                        .added()
                        .getFirst()
                        .equals(part.allowedIps().added().getFirst());
    }

    /// The peers that the requests describe, read as a dump: both use the same attributes.
    private static List<PeerState> arrive(InterfaceConfig change) {
        List<PayloadReader> messages = new ArrayList<>();
        for (PayloadWriter request : ConfigCodec.encode("wg0", change)) {
            byte[] bytes = request.toByteArray();
            assertTrue(bytes.length < MAX_ATTRIBUTE, "length " + bytes.length);
            messages.add(PayloadReader.of(bytes));
        }
        InterfaceState state = Captured.decode(messages);
        assertNull(state.privateKey());
        return state.peers();
    }

    private static PeerConfig asConfig(PeerState state) {
        return PeerConfig.of(state.publicKey())
                .withPresharedKey(state.presharedKey())
                .withPersistentKeepalive(state.persistentKeepalive())
                .withAllowedIps(state.allowedIps());
    }

    private static PeerConfig peer(int number, List<IpPrefix> allowed) {
        byte[] key = Captured.key(1);
        key[0] = (byte) number;
        key[1] = (byte) (number >>> 8);
        return PeerConfig.of(new PublicKey(key))
                .withPresharedKey(new PresharedKey(Captured.key(7)))
                .withPersistentKeepalive(25)
                .withAllowedIps(allowed);
    }

    private static List<IpPrefix> prefixes(int peer, int count) {
        List<IpPrefix> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(IpPrefix.of(IpAddress.v6(0xfd00L << 48 | peer, i)));
        }
        return all;
    }
}
