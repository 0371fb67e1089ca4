// SPDX-License-Identifier: Apache-2.0
package warren.agent.names;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.container.Container;
import warren.agent.container.ContainerNames;
import warren.agent.member.MembersView;
import warren.agent.store.SavedNode;
import warren.agent.store.TestNodes;
import warren.cluster.node.Claim;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Answers on node `self`, with blocks `10.100.0.0/26` here, `.1.0/26` and `.2.0/26` on two others.
final class NameServerTest {
    private static final IpAddress SELF = IpAddress.parse("10.100.0.1");

    private final Askers askers = new Askers(TestNodes.DESCRIPTOR.network());
    private DatagramSocket host;
    private NameServer server;

    @BeforeEach
    void start() throws IOException {
        host = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::answerAsTheHost);
        server = server(MemberState.ALIVE);
    }

    @AfterEach
    void stop() {
        host.close();
    }

    private NameServer server(MemberState second) {
        Member first = member("n1", 2, MemberState.ALIVE, "10.100.1.0/26");
        Member other = member("n2", 3, second, "10.100.2.0/26");
        NodeRecord self = member("self", 1, MemberState.ALIVE, "10.100.0.0/26").record();
        MembersView view = new MembersView(self, List.of(first, other));
        Map<NodeId, List<NamedAddress>> others =
                Map.of(
                        first.id(),
                        List.of(
                                name("web", "10.100.1.2"),
                                name("db.main", "10.100.1.3"),
                                name("stolen", "10.100.2.9")),
                        other.id(),
                        List.of(name("web", "10.100.2.2"), name("alone", "10.100.2.3")));
        List<NamedAddress> own =
                List.of(
                        name("web", "10.100.0.2"),
                        name("self", "10.100.0.1"),
                        name("app", "10.100.0.3"),
                        name("db", "10.100.0.4"),
                        name("db", "10.100.200.2"));
        NameTable table = NameTable.of(TestNodes.DESCRIPTOR, view, own, others);
        return new NameServer(
                TestNodes.DESCRIPTOR,
                () -> table,
                askers,
                () -> List.of(IpAddress.parse("127.0.0.1")),
                new Upstream(host.getLocalPort(), new Random(1)));
    }

    private static Member member(String name, int seed, MemberState state, String block) {
        SavedNode node = TestNodes.node(name, seed);
        NodeContent content =
                node.own().content().withClaims(List.of(new Claim(IpPrefix.parse(block), 1)));
        NodeRecord record = NodeRecord.sign(content, node.identity(), TestNodes.CLUSTER);
        IpAddress address = NodeAddress.of(TestNodes.CLUSTER, record.id());
        return new Member(record, address, state, 0);
    }

    private static NamedAddress name(String name, String address) {
        return new NamedAddress(name, IpAddress.parse(address));
    }

    /// Answers every name with one byte changed: that it is an answer, and `NXDOMAIN`.
    private void answerAsTheHost() {
        byte[] buffer = new byte[512];
        while (!host.isClosed()) {
            try {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                host.receive(packet);
                buffer[2] |= (byte) 0x80;
                buffer[3] = 3;
                host.send(packet);
            } catch (IOException _) {
                return; // closed
            }
        }
    }

    private String ask(String name, String type) {
        return Dns.read(server.answer(SELF, Dns.query(name, type), false));
    }

    @ParameterizedTest
    @CsvSource({
        "app.warren.internal, A, 10.100.0.3",
        "APP.Warren.Internal, A, 10.100.0.3",
        "db.main.warren.internal, A, 10.100.1.3",
        "self.warren.internal, A, 10.100.0.1",
        "app, A, 10.100.0.3", // as Docker's resolver asks
        "3.0.100.10.in-addr.arpa, PTR, app.warren.internal.",
        "9.0.100.10.in-addr.arpa, PTR, NXDOMAIN",
        "nobody.warren.internal, A, NXDOMAIN",
        "stolen.warren.internal, A, NXDOMAIN", // the address is another node's
        "example.com, A, NXDOMAIN", // says the host
    })
    void answers(String name, String type, String answer) {
        assertEquals(answer, ask(name, type));
    }

    /// An answer without records says that the name exists: musl would give up otherwise.
    @ParameterizedTest
    @CsvSource({
        "app.warren.internal, MX",
        "main.warren.internal, A",
        "warren.internal, A",
        "3.0.100.10.in-addr.arpa, A",
    })
    void whatExistsIsNeverDenied(String name, String type) {
        assertEquals("", ask(name, type));
    }

    @Test
    void theIpv6AddressFollowsFromTheIpv4One() {
        IpAddress ipv6 = NodeAddress.container(TestNodes.CLUSTER, IpAddress.parse("10.100.0.3"));
        assertEquals(ipv6.toString(), ask("app.warren.internal", "AAAA"));
        StringBuilder reverse = new StringBuilder("ip6.arpa");
        for (byte each : ipv6.toBytes()) {
            reverse.insert(0, "%x.%x.".formatted(each & 15, each >> 4 & 15));
        }
        assertEquals("app.warren.internal.", ask(reverse.toString(), "PTR"));
    }

    @Test
    void thoseOfOneNameAnswerInTurnAfterTheLocalOne() {
        String first = ask("web.warren.internal", "A");
        ask("web.warren.internal", "AAAA"); // resolvers ask for both
        String second = ask("web.warren.internal", "A");
        assertEquals(
                List.of("10.100.0.2 10.100.1.2 10.100.2.2", "10.100.0.2 10.100.2.2 10.100.1.2"),
                List.of(first, second).stream().sorted().toList());
    }

    /// On Docker's bridge a container asks from another address, which only Docker knows.
    @Test
    void aContainerFindsThoseOfItsOwnNetworksFirst() {
        askers.containers(
                List.of(
                        container("a", "/run/netns/both", "10.100.0.7"),
                        container("b", "/run/netns/both", "10.100.200.7"),
                        container("c", "/run/docker/netns/c0ffee", "10.100.200.8"),
                        container("d", "/run/netns/d", "10.100.201.2")));
        askers.sandboxes(
                address ->
                        Optional.of("c0ffee").filter(_ -> address.toString().equals("172.18.0.2")));
        assertEquals("10.100.200.2", db("10.100.200.8"));
        assertEquals("10.100.200.2", db("172.18.0.2"));
        for (String everywhere : List.of("10.100.0.7", "10.100.201.2", "172.18.0.3")) {
            assertEquals(2, db(everywhere).split(" ").length, everywhere);
        }
        assertEquals("10.100.0.3", askFrom("10.100.200.8", "app.warren.internal"));
    }

    private static Container container(String name, String netns, String address) {
        return new Container(
                name,
                ContainerNames.of(name),
                Path.of(netns),
                null,
                IpAddress.parse(address),
                Container.INTERFACE);
    }

    /// Docker may take long, so others' questions must not wait behind this.
    @Test
    void dockerIsAskedOnceForAnAskerAndOnAThreadOfItsOwn() {
        askers.containers(List.of(container("c", "/run/docker/netns/c0ffee", "10.100.200.8")));
        AtomicInteger asked = new AtomicInteger();
        askers.sandboxes(
                _ -> {
                    if (asked.incrementAndGet() == 1) {
                        throw new IOException("Docker gave no answer");
                    }
                    return Optional.of("c0ffee");
                });
        IpAddress from = IpAddress.parse("172.18.0.2");
        byte[] query = Dns.query("db", "A");
        assertNull(server.known(from, query));
        assertEquals(0, asked.get());
        assertEquals(2, db("172.18.0.2").split(" ").length, "without Docker's answer");
        assertEquals("10.100.200.2", db("172.18.0.2"));
        assertEquals("10.100.200.2", db("172.18.0.2"));
        assertEquals(2, asked.get());
        assertNotNull(server.known(from, query));
        askers.containers(List.of());
        assertNull(server.known(from, query), "the address may be another's by now");
    }

    private String db(String from) {
        return askFrom(from, "db");
    }

    private String askFrom(String from, String name) {
        return Dns.read(server.answer(IpAddress.parse(from), Dns.query(name, "A"), false));
    }

    @Test
    void whoIsDeadAnswersOnlyWhereNobodyElseDoes() {
        server = server(MemberState.DEAD);
        assertEquals("10.100.0.2 10.100.1.2", ask("web.warren.internal", "A"));
        assertEquals("10.100.2.3", ask("alone.warren.internal", "A"));
    }

    @Test
    void asksForNobodyWhenTheHostIsSilent() {
        host.close();
        assertEquals("SERVFAIL", ask("example.com", "A"));
    }
}
