// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.nio.file.Path;
import warren.lab.Await;
import warren.lab.Machine;

/// Two nodes on one wire, each with a tunnel `wtn0` to the other.
///
/// ```
///   a: wtn0 10.9.0.1 fd09::1                        b: wtn0 10.9.0.2 fd09::2
///      wtnu 192.0.2.1 2001:db8::1  <-- veth -->        wtnu 192.0.2.2 2001:db8::2
/// ```
final class TestPair implements AutoCloseable {
    static final String TUNNEL = "wtn0";

    final TestNode a = new TestNode();
    final TestNode b = new TestNode();
    final String publicA;
    final String publicB;
    private final Path keyA;
    private final Path keyB;
    private int iperfPort = 5201;

    /// The link's MTU fits the largest tunnel packet of the tests.
    TestPair() {
        keyA = a.file("a.key", a.run("wg genkey"));
        keyB = b.file("b.key", b.run("wg genkey"));
        publicA = a.machine.sh("wg pubkey < " + keyA).strip();
        publicB = b.machine.sh("wg pubkey < " + keyB).strip();
        Machine.connect(a.machine, "wtnu", b.machine, "wtnu");
        a.run("ip link set wtnu mtu 9200 up");
        b.run("ip link set wtnu mtu 9200 up");
        a.run("ip addr add 192.0.2.1/24 dev wtnu");
        b.run("ip addr add 192.0.2.2/24 dev wtnu");
        a.run("ip addr add 2001:db8::1/64 dev wtnu nodad");
        b.run("ip addr add 2001:db8::2/64 dev wtnu nodad");
    }

    /// Gives both tunnels keys, addresses and each other as peer, and sets them up.
    ///
    /// @param underlay 4 or 6: the addresses that the tunnels use between them
    void configure(int underlay) {
        configureDevice(a, keyA, "10.9.0.1/24", "fd09::1/64");
        configureDevice(b, keyB, "10.9.0.2/24", "fd09::2/64");
        peer(a, publicB, endpoint(underlay, 2), "10.9.0.2/32,fd09::2/128");
        peer(b, publicA, endpoint(underlay, 1), "10.9.0.1/32,fd09::1/128");
    }

    static void peer(TestNode node, String key, String endpoint, String allowedIps) {
        node.run(
                "wg set wtn0 peer %s endpoint %s allowed-ips %s"
                        .formatted(key, endpoint, allowedIps));
    }

    static String endpoint(int underlay, int host) {
        return underlay == 4 ? "192.0.2." + host + ":51820" : "[2001:db8::" + host + "]:51820";
    }

    void mtu(int mtu) {
        a.run("ip link set wtn0 mtu " + mtu);
        b.run("ip link set wtn0 mtu " + mtu);
    }

    /// Runs `iperf3` from a to b. Starts a server for each run: one that serves several opens its
    /// port again after each, and refuses or resets clients in between.
    String iperf(String options) {
        int port = iperfPort++;
        b.start("iperf" + port + ".log", "iperf3", "-s", "-1", "-p", Integer.toString(port));
        String[] isListening = {"sh", "-c", "ss -ltnH | grep -q :" + port};
        Await.until("iperf3 listens", () -> b.succeeds(isListening));
        return a.run("iperf3 -p " + port + " " + options);
    }

    @Override
    public void close() {
        a.close();
        b.close();
    }

    private static void configureDevice(TestNode node, Path key, String v4, String v6) {
        node.run("wg set wtn0 private-key " + key + " listen-port 51820");
        node.run("ip addr replace " + v4 + " dev wtn0");
        node.run("ip addr replace " + v6 + " dev wtn0 nodad");
        node.run("ip link set wtn0 up");
    }
}
