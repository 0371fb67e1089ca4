// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.tunnel.cipher.AeadChoice;
import warren.tunnel.cipher.Backends;
import warren.tunnel.userspace.Offloads;
import warren.tunnel.userspace.Queues;

class OffloadsTest {
    private static final String ALL = "tso,uso,gso,gro,coalesce";

    @Test
    void settingIsParsedStrictly() {
        assertEquals(Offloads.ALL, Offloads.wanted(null));
        assertEquals(Offloads.ALL, Offloads.wanted(ALL));
        assertEquals("none", Offloads.wanted("none").toString());
        assertEquals("tso,gro", Offloads.wanted("gro,tso").toString());
        for (String wrong : new String[] {"", "all", "tso,", "none,tso", "TSO"}) {
            assertThrows(IllegalArgumentException.class, () -> Offloads.wanted(wrong), wrong);
        }
    }

    /// The other side is `wireguard-go`, which has no offloads.
    @ParameterizedTest
    @ValueSource(strings = {"none", "tso,uso", "gso", "gro", "coalesce", ALL})
    @Tag("root")
    @Tag("long")
    @Timeout(120)
    void streamsArriveIntactWithOffloads(String offloads) throws Exception {
        try (TestPair pair = new TestPair()) {
            pair.a.startTunnel(TestPair.TUNNEL, Offloads.VARIABLE + "=" + offloads);
            pair.b.startWireguardGo(TestPair.TUNNEL);
            pair.configure(4);
            carry(pair);
            String log = pair.a.log("wtn0.log");
            assertTrue(log.contains("offloads=" + offloads + " "), log);
        }
    }

    static List<String> backends() {
        return Backends.names();
    }

    @ParameterizedTest
    @MethodSource("backends")
    @Tag("root")
    @Tag("long")
    @Timeout(120)
    void streamsArriveIntactWithBackend(String backend) throws Exception {
        try (TestPair pair = new TestPair()) {
            pair.a.startTunnel(TestPair.TUNNEL, AeadChoice.VARIABLE + "=" + backend);
            pair.b.startWireguardGo(TestPair.TUNNEL);
            pair.configure(6);
            carry(pair);
            String log = pair.a.log("wtn0.log");
            assertTrue(log.contains("aead=" + backend + " "), log);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 9000})
    @Tag("root")
    @Timeout(120)
    @Tag("long")
    void twoWarrenTunnelsInteroperate(int mtu) throws Exception {
        try (TestPair pair = new TestPair()) {
            pair.a.startTunnel(TestPair.TUNNEL, Queues.VARIABLE + "=shared");
            pair.b.startTunnel(TestPair.TUNNEL, Queues.VARIABLE + "=1");
            pair.configure(6);
            pair.mtu(mtu);
            carry(pair);
        }
    }

    @Test
    @Tag("root")
    @Timeout(120)
    @Tag("long")
    void smallUnderlayMtuFragmentsStreams() throws Exception {
        try (TestPair pair = new TestPair()) {
            pair.a.startTunnel(TestPair.TUNNEL);
            pair.b.startTunnel(TestPair.TUNNEL);
            pair.configure(4);
            pair.mtu(4000);
            pair.a.run("ip link set wtnu mtu 1500");
            pair.b.run("ip link set wtnu mtu 1500");
            carry(pair);
        }
    }

    private static void carry(TestPair pair) throws Exception {
        pair.a.run("ping -c 2 -i 0.2 -W 5 10.9.0.2");
        pair.iperf("-c 10.9.0.2 -n 16M");
        pair.iperf("-c fd09::2 -n 16M -R -P 3");
        pair.iperf("-u -b 20M -n 1M -c 10.9.0.2");
        pair.iperf("-u -b 20M -l 100 -n 100K -c fd09::2 -R");
        for (String log : new String[] {pair.a.log("wtn0.log"), pair.b.log("wtn0.log")}) {
            assertFalse(log.contains("Exception"), log);
        }
    }
}
