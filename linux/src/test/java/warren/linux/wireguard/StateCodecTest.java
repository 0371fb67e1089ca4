// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.linux.netlink.PayloadReader;
import warren.net.Endpoint;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// Dumps of a kernel, compared with the `wg` commands that configured it.
class StateCodecTest {
    private static final PublicKey NINE = new PublicKey(Captured.key(9));
    private static final PublicKey ELEVEN = new PublicKey(Captured.key(11));

    // wg set wg0 private-key 08… listen-port 51820 fwmark 0x51
    //   peer eB+q… preshared-key 07… endpoint 192.0.2.2:51820 persistent-keepalive 25
    //     allowed-ips 10.100.0.3/32,10.100.4.0/26,fd00::3/128
    //   peer 09… endpoint [2001:db8::7]:51900 allowed-ips 10.100.0.4/32
    //   peer 0b…
    // and three pings; `wg show wg0 dump` has the same times and counters.
    @Test
    void aDeviceIsReadAsWgShowsIt() {
        PeerState heard =
                new PeerState(
                        PublicKey.ofBase64("eB+quQhDAVDazN1vnWxQhuNPc6k+u6onF2XlA27fxRk="),
                        new PresharedKey(Captured.key(7)),
                        endpoint("192.0.2.2", 51820),
                        Instant.ofEpochSecond(1797530512, 710_868_937),
                        476,
                        712,
                        25,
                        prefixes("10.100.0.3/32", "10.100.4.0/26", "fd00::3/128"));
        PeerState silent = peer(NINE, endpoint("2001:db8::7", 51900), 0, prefixes("10.100.0.4/32"));
        assertEquals(
                new InterfaceState(
                        new PrivateKey(Captured.key(8)),
                        51820,
                        0x51,
                        List.of(heard, silent, peer(ELEVEN, null, 0, List.of()))),
                Captured.decode(Captured.payloads("device")));
    }

    // wg set wg1 peer 09… persistent-keepalive 5 allowed-ips 10.101.0.0/24,…,10.101.199.0/24
    //   peer 0b… allowed-ips 10.102.0.0/16
    @Test
    void peerContinuesInTheNextMessage() {
        List<PayloadReader> messages = Captured.payloads("continued");
        assertEquals(2, messages.size());
        List<IpPrefix> all =
                IntStream.range(0, 200)
                        .mapToObj(i -> IpPrefix.parse("10.101." + i + ".0/24"))
                        .toList();
        InterfaceState state = Captured.decode(messages);
        assertEquals(all, state.peer(NINE).orElseThrow().allowedIps().stream().sorted().toList());
        assertEquals(5, state.peer(NINE).orElseThrow().persistentKeepalive());
        assertEquals(
                peer(ELEVEN, null, 0, prefixes("10.102.0.0/16")), state.peer(ELEVEN).orElseThrow());
        assertEquals(2, state.peers().size());
    }

    private static PeerState peer(
            PublicKey key, Endpoint endpoint, int keepalive, List<IpPrefix> allowed) {
        return new PeerState(key, PresharedKey.none(), endpoint, null, 0, 0, keepalive, allowed);
    }

    private static Endpoint endpoint(String address, int port) {
        return Endpoint.of(IpAddress.parse(address), port);
    }

    private static List<IpPrefix> prefixes(String... texts) {
        return List.of(texts).stream().map(IpPrefix::parse).toList();
    }
}
