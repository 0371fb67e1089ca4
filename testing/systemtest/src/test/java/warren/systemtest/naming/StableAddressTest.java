// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.AttachRequest;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.DebianNft;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Namespaces;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.linux.namespace.NetworkNamespace;
import warren.systemtest.Dist;

/// `NAME.vip.warren.internal` in real namespaces. Replicas share a name by being attached under it
/// on different nodes. The client's node has the oldest supported `nft`, and `old` runs the last
/// release.
@Tag("root")
@Tag("long")
@Scenario
final class StableAddressTest {
    private static final String NAME = "app.vip.warren.internal";
    private static final String CLIENT = "10.100.0.2";

    /// Answers each line with its label and the client's address.
    private static final String SERVER =
            """
            my $label = shift;
            my $udp = IO::Socket::INET->new(LocalPort => 80, Proto => 'udp') // die $@;
            my $tcp = IO::Socket::INET->new(LocalPort => 80, Listen => 99, ReuseAddr => 1) // die $@;
            $SIG{CHLD} = 'IGNORE';
            unless (fork) { $udp->send($label) while $udp->recv(my $query, 9); exit }
            while (1) {
                my $peer = $tcp->accept or next;
                unless (fork) { print $peer "$label ", $peer->peerhost, "\\n" while <$peer>; exit }
            }
            """;

    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WarrenNode old;
    private static String address;

    @BeforeAll
    static void threeNodes() {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        DebianNft.values()[0].install(a.machine());
        b = Dist.node(lan, "b", 2);
        old =
                new WarrenNode(
                        lan.machine("old", 3), Fixtures.path("old-release", Fixtures.LAST_RELEASE));
        a.init();
        b.join(a);
        old.join(a);
        a.container("client", CLIENT);
    }

    private static String resolve(String container, String name) {
        return a.inContainer(container, "dig", "+short", "@169.254.1.1", name)
                .orFail()
                .out()
                .strip();
    }

    private static void startReplica(WarrenNode node, String subnet, String rule) {
        node.container("app", subnet, rule);
        node.machine()
                .start(
                        node.machine().file("/run/app.log"),
                        "ip",
                        "netns",
                        "exec",
                        "app",
                        "perl",
                        "-MIO::Socket::INET",
                        "-e",
                        SERVER,
                        node.machine().name());
    }

    private static void removeReplica(WarrenNode node) {
        node.warren("detach", "app").orFail();
        node.machine().sh("ip netns pids app | xargs -r kill; ip netns delete app");
    }

    private static <T> T inside(String container, NetworkNamespace.Work<T, IOException> work) {
        try {
            return Namespaces.inside(a, container, work);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket connect(String container) throws IOException {
        Socket socket =
                inside(container, () -> SocketChannel.open(StandardProtocolFamily.INET)).socket();
        socket.connect(new InetSocketAddress(address, 80), 3000);
        socket.setSoTimeout(10_000);
        return socket;
    }

    private static String ask(Socket socket) throws IOException {
        socket.getOutputStream().write('\n');
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
    }

    /// The distinct results of thirty connections, or up to the first failure.
    private static Set<String> replies(String container) {
        Set<String> replies = new TreeSet<>();
        try {
            for (int i = 0; i < 30; i++) {
                try (Socket socket = connect(container)) {
                    replies.add(ask(socket));
                }
            }
        } catch (IOException e) {
            replies.add(e.getMessage());
        }
        return replies;
    }

    private static void awaitReplies(String container, String... expected) {
        Await.until(
                container + " gets " + List.of(expected),
                Duration.ofSeconds(45),
                () -> replies(container).equals(Set.of(expected)),
                () ->
                        replies(container)
                                + a.inContainer(
                                                container,
                                                "sh",
                                                "-c",
                                                "nft list table inet warren_vip; ip route")
                                        .out()
                                + a.warren("status")
                                + a.log());
    }

    private static String askOverUdp(DatagramSocket socket) {
        try {
            socket.send(new DatagramPacket(new byte[1], 1));
            DatagramPacket reply = new DatagramPacket(new byte[9], 9);
            socket.receive(reply);
            return new String(reply.getData(), 0, reply.getLength(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Test
    @Order(1)
    void theNameResolvesBeforeTheServiceExists() {
        assertFalse(a.inContainer("client", "nft", "list", "tables").out().contains("warren_vip"));
        address = resolve("client", NAME);
        assertTrue(address.startsWith("247."), address + a.log());
        assertEquals(Set.of("Connection refused"), replies("client"));
        assertNotEquals(address, resolve("client", "db.vip.warren.internal"));
    }

    @Test
    @Order(2)
    void connectionsSpreadOverTheReplicasWhichSeeTheClient() {
        startReplica(b, "10.100.0.3", "client:80");
        startReplica(old, "10.100.0.4", null);
        awaitReplies("client", "b " + CLIENT, "old " + CLIENT);
        assertEquals(address, resolve("client", NAME));
        assertEquals(
                Set.of("10.100.0.3", "10.100.0.4"),
                Set.copyOf(
                        a.machine().sh("dig +short -p 61053 @127.0.0.1 " + NAME).lines().toList()));
        assertWhySucceeds();

        assertTrue(a.warren("why", "client", address + ":80").err().contains(NAME));
    }

    @Test
    @Order(3)
    void aUdpFlowMovesWhenItsReplicaIsGone() throws IOException {
        removeReplica(b);
        awaitReplies("client", "old " + CLIENT);
        try (DatagramSocket flow = inside("client", DatagramSocket::new)) {
            flow.connect(new InetSocketAddress(address, 80));
            flow.setSoTimeout(500);
            Await.until("the flow works", () -> askOverUdp(flow).equals("old"));
            startReplica(b, "10.100.0.5", "client:80");
            awaitReplies("client", "b " + CLIENT, "old " + CLIENT);
            assertEquals("old", askOverUdp(flow));
            removeReplica(old);
            Await.until(
                    "the flow moves", Duration.ofSeconds(20), () -> askOverUdp(flow).equals("b"));
        }
    }

    @Test
    @Order(4)
    void connectionsSurviveChangesAndACrashOfTheAgent() throws IOException {
        try (Socket established = connect("client")) {
            a.stopAgent("KILL");
            assertEquals(Set.of("b " + CLIENT), replies("client"));
            startReplica(old, "10.100.0.6", null);
            a.startAgent();
            awaitReplies("client", "b " + CLIENT, "old " + CLIENT);
            removeReplica(old);
            awaitReplies("client", "b " + CLIENT);
            assertEquals("b " + CLIENT, ask(established));
        }
    }

    @Test
    @Order(5)
    void accessRulesAndIsolationHold() {
        a.container("stranger", "10.100.0.7");
        a.container("isolated", "10.100.200.2");
        assertEquals(address, resolve("stranger", NAME));
        assertEquals(address, resolve("isolated", NAME));
        assertTrue(replies("stranger").stream().noneMatch(it -> it.startsWith("b ")));
        assertEquals(Set.of("Connection refused"), replies("isolated"));
    }

    @Test
    @Order(6)
    void aReplicaCanBeItsOwnClientOnAnIsolatedNetwork() {
        startReplica(a, "10.100.200.3", null);
        resolve("app", NAME);
        awaitReplies("app", "a 10.100.200.3");
        awaitReplies("isolated", "a 10.100.200.2");
    }

    @Test
    @Order(7)
    void aQueryRestoresFlushedRules() {
        a.inContainer(
                        "client",
                        "sh",
                        "-c",
                        "nft flush table inet warren_vip; ip route delete " + address)
                .orFail();
        Await.until(
                "the address works again",
                () ->
                        resolve("client", NAME).equals(address)
                                && replies("client").equals(Set.of("b " + CLIENT)));
    }

    @Test
    @Order(8)
    void whyNoticesThatOnlyTheStableAddressIsBlocked() {
        a.inContainer("client", "ip", "rule", "add", "to", "247.0.0.0/8", "prohibit").orFail();
        Command.Result blocked = a.warren("why", "client", NAME + ":80");
        a.inContainer("client", "ip", "rule", "delete", "to", "247.0.0.0/8", "prohibit").orFail();
        assertTrue(blocked.out().startsWith("client does not reach"), blocked::toString);
        assertTrue(blocked.out().contains("[stable-address-failed]"), blocked::toString);
        assertWhySucceeds();
    }

    private static void assertWhySucceeds() {
        String report = a.warren("why", "client", NAME + ":80").out();
        assertTrue(report.startsWith("client reaches"), report);
    }

    /// Gives single segments a sequence number in each quarter of the range, before conntrack sees
    /// them.
    @Test
    @Order(9)
    void aSegmentOutsideTheWindowEndsNoConnection() throws IOException {
        try (Socket socket = connect("client")) {
            for (String hook : List.of("prerouting", "output")) {
                for (long quarter = 0; quarter < 4; quarter++) {
                    a.inContainer(
                                    "client",
                                    "nft",
                                    "table ip spoil { chain c { type filter hook %s priority -300; tcp flags & psh != 0 limit rate 1/hour burst 1 packets tcp sequence set %d; }; }"
                                            .formatted(hook, quarter << 30))
                            .orFail();
                    assertEquals("b " + CLIENT, ask(socket), hook);
                    a.inContainer("client", "nft", "delete table ip spoil").orFail();
                }
            }
        }
    }

    /// A VPN in the client gives its connections such a source address.
    @Test
    @Order(10)
    void aForeignSourceAddressIsCorrected() throws IOException {
        a.inContainer("client", "ip", "address", "add", "192.0.2.7", "dev", "lo").orFail();
        try (Socket socket =
                inside("client", () -> SocketChannel.open(StandardProtocolFamily.INET)).socket()) {
            socket.bind(new InetSocketAddress("192.0.2.7", 0));
            socket.connect(new InetSocketAddress(address, 80), 3000);
            assertEquals("b " + CLIENT, ask(socket));
        }
    }

    @Test
    @Order(11)
    void theNumberOfNamesIsLimited() {
        String found =
                a.inContainer(
                                "stranger",
                                "sh",
                                "-c",
                                "dig +short @169.254.1.1 $(seq -f n%g.vip.warren.internal 70)")
                        .out();
        assertEquals(63, found.lines().distinct().count(), found);
        a.awaitProblem("too many stable addresses");
        assertEquals(address, resolve("stranger", NAME));
        String report = a.warren("why", "stranger", "client.vip.warren.internal").out();
        assertTrue(report.contains("stranger gets no stable address for client"), report);
        assertTrue(report.contains("too many stable addresses"), report);
    }

    @Test
    @Order(12)
    void aReconnectedClientKeepsItsAddresses() {
        a.warren("detach", "client").orFail();
        Await.until(
                "the rules are gone",
                () ->
                        !a.inContainer("client", "nft", "list", "tables")
                                .out()
                                .contains("warren_vip"));
        a.ask(
                agent ->
                        agent.attach(
                                new AttachRequest(
                                        "client", "/run/netns/client", "10.100.0.9", null)));
        awaitReplies("client", "b 10.100.0.9");
    }

    /// A connection that times out ends without a reset, so conntrack keeps its entry.
    @Test
    @Order(13)
    void aFixedSourcePortLeavesADeadReplica() throws IOException {
        startReplica(old, "10.100.0.6", null);
        removeReplica(b);
        awaitReplies("client", "old 10.100.0.9");
        a.inContainer(
                        "client",
                        "nft",
                        "table ip test { chain resets { type filter hook output priority raw; tcp flags rst drop; }; }")
                .orFail();
        try (Socket first = connectFromPort801()) {
            assertEquals("old 10.100.0.9", ask(first));
            startReplica(b, "10.100.0.5", null);
            lan.cable(3, false);
            awaitReplies("client", "b 10.100.0.9");
            first.setSoLinger(true, 0);
        }
        try (Socket second = connectFromPort801()) {
            assertEquals("b 10.100.0.9", ask(second));
        }
    }

    private static Socket connectFromPort801() throws IOException {
        Socket socket =
                inside("client", () -> SocketChannel.open(StandardProtocolFamily.INET)).socket();
        socket.bind(new InetSocketAddress(801));
        socket.connect(new InetSocketAddress(address, 80), 20_000);
        socket.setSoTimeout(10_000);
        return socket;
    }
}
