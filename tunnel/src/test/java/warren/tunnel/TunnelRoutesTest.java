// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The tunnel never carries its own datagrams, whatever addresses and routes the hosts have.
@Tag("root")
@Timeout(120)
@Tag("long")
class TunnelRoutesTest {
    /// Far more than a few pings and handshakes need. A routing loop exceeds it at once.
    private static final long MAX_BYTES = 20_000;

    private TestPair pair;

    @BeforeEach
    void start() throws Exception {
        pair = new TestPair();
        pair.a.startTunnel(TestPair.TUNNEL);
        pair.b.startTunnel(TestPair.TUNNEL);
    }

    @AfterEach
    void stop() {
        pair.close();
    }

    /// If the outgoing interface has no global address, a host sends from any other that it has:
    /// the tunnel's.
    @Test
    void peerDoesNotRoamToATunnelAddress() throws Exception {
        pair.configure(6);
        ping(pair.b, "10.9.0.1");
        pair.b.run("ip -6 route add 2001:db8::1 dev wtnu");
        pair.b.run("ip addr del 2001:db8::2/64 dev wtnu");
        assertFalse(pair.b.succeeds("ping", "-c", "3", "-i", "0.2", "-W", "1", "10.9.0.1"));
        assertEquals("[2001:db8::2]:51820", endpointOfB());
        assertTrue(sentToB() < MAX_BYTES, () -> "sent " + sentToB());
        pair.b.run("ip addr add 2001:db8::77/64 dev wtnu nodad");
        ping(pair.b, "10.9.0.1");
        assertEquals("[2001:db8::77]:51820", endpointOfB());
    }

    /// The allowed IPs then contain all addresses, the peer's endpoint too.
    @Test
    void defaultRoutePeerCanRoam() throws Exception {
        pair.configure(4);
        pair.a.run("wg set wtn0 fwmark 51820 peer " + pair.publicB + " allowed-ips 0.0.0.0/0");
        pair.a.run("ip route add default dev wtnu");
        pair.a.run("ip rule add not fwmark 51820 table 51820");
        pair.a.run("ip rule add table main suppress_prefixlength 0");
        pair.a.run("ip route add default dev wtn0 table 51820");
        ping(pair.a, "10.9.0.2");
        pair.b.run("ip addr add 198.51.100.7/32 dev wtnu");
        pair.b.run("ip addr del 192.0.2.2/24 dev wtnu");
        pair.b.run("ip route add 192.0.2.1 dev wtnu");
        ping(pair.b, "10.9.0.1");
        assertEquals("198.51.100.7:51820", endpointOfB());
        ping(pair.a, "10.9.0.2");
    }

    @Test
    void endpointRoutedThroughTheTunnelGetsNothing() throws Exception {
        pair.configure(4);
        String allowed = " allowed-ips 10.9.0.2/32,fd09::2/128,192.0.2.2/32";
        pair.a.run("wg set wtn0 peer " + pair.publicB + allowed);
        ping(pair.a, "10.9.0.2");
        pair.a.run("ip route add 192.0.2.2 dev wtn0");
        assertFalse(pair.a.succeeds("ping", "-c", "3", "-i", "0.2", "-W", "1", "10.9.0.2"));
        assertTrue(sentToB() < MAX_BYTES, () -> "sent " + sentToB());
        pair.a.run("ip route del 192.0.2.2 dev wtn0");
        ping(pair.a, "10.9.0.2");
        for (String own : List.of("10.9.0.1:51820", "[fd09::1]:51820")) {
            pair.a.run("wg set wtn0 peer " + pair.publicB + " endpoint " + own);
            long before = sentToB();
            assertFalse(pair.a.succeeds("ping", "-c", "1", "-W", "1", "10.9.0.2"));
            assertEquals(before, sentToB(), own);
        }
    }

    private static void ping(TestNode from, String address) throws Exception {
        from.run("ping -c 2 -i 0.2 -W 5 " + address);
    }

    private String endpointOfB() throws Exception {
        return pair.a.run("wg show wtn0 endpoints").split("\\s+", -1)[1];
    }

    private long sentToB() {
        try {
            return Long.parseLong(pair.a.run("wg show wtn0 transfer").split("\\s+", -1)[2]);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
