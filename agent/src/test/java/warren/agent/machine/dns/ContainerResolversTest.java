// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.Eventually;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.host.MemoryDns;
import warren.agent.naming.names.Dns;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;

/// Real sockets and rules in a namespace that is set up like a Docker container's.
@Tag("root")
class ContainerResolversTest {
    private static final InetSocketAddress DOCKER = new InetSocketAddress("127.0.0.11", 53);
    private static final String FROM_AGENT = "10.100.1.2";
    private static final String FROM_DOCKER = "192.0.2.80";

    @TempDir Path directory;
    private final CountDownLatch slowQueries = new CountDownLatch(100);
    private NetworkNamespace namespace;
    private Container container;
    private FakeServer docker;
    private SocketPoller poller;
    private DnsListener.Shared shared;
    private ContainerResolvers agent;

    /// One source port for all queries, as nginx has it: conntrack must not pin their destination.
    private DatagramSocket client;

    @BeforeEach
    void createContainer() throws Exception {
        Path path = directory.resolve("netns");
        namespace = Namespaces.create(path);
        container =
                new Container(
                        "(docker) 1",
                        ContainerNames.of("web"),
                        path,
                        null,
                        IpAddress.parse("10.100.0.2"),
                        "eth0");
        sh("ip link set lo up");
        startDocker(40001);
        client = namespace.run(DatagramSocket::new);
        client.connect(DOCKER);
        client.setSoTimeout(20_000);
        poller = SocketPoller.start();
        shared =
                new DnsListener.Shared(
                        poller,
                        (query, addresses, upstream) ->
                                query.name().equals("whoami")
                                        ? CompletableFuture.completedFuture(
                                                query.respondWithAddresses(addresses))
                                        : query.name().equals("remote")
                                                ? CompletableFuture.completedFuture(
                                                        FakeServer.address(query, FROM_AGENT))
                                                : upstream.forward(query));
        agent = new ContainerResolvers(shared, MemoryDns::noUpstream);
    }

    @AfterEach
    void removeContainer() throws IOException {
        agent.close();
        poller.close();
        client.close();
        docker.close();
        namespace.close();
        Namespaces.remove(directory.resolve("netns"));
        Eventually.holds(
                "all quota is released",
                () -> shared.queries().isUnused() && shared.connections().isUnused());
    }

    private void startDocker(int port) throws Exception {
        docker =
                new FakeServer(
                        namespace.run(
                                () ->
                                        DatagramChannel.open(StandardProtocolFamily.INET)
                                                .bind(new InetSocketAddress("127.0.0.11", port))
                                                .socket()),
                        this::respondAsDocker);
        sh(
                "nft 'table ip nat; flush table ip nat; table ip nat { chain outbound { type nat hook output priority -100; ip daddr 127.0.0.11 udp dport 53 dnat to 127.0.0.11:"
                        + port
                        + "; }; }'");
    }

    private byte[] respondAsDocker(DnsQuery query) throws InterruptedException {
        if (query.name().equals("slow.example")) {
            slowQueries.countDown();
            slowQueries.await();
        }
        return query.name().endsWith(".example")
                ? FakeServer.address(query, FROM_DOCKER)
                : query.respond(DnsHeader.NXDOMAIN);
    }

    private String sh(String script) {
        return assertDoesNotThrow(
                () -> {
                    Process process =
                            new ProcessBuilder(
                                            "nsenter",
                                            "--net=" + namespace.path(),
                                            "sh",
                                            "-ec",
                                            script)
                                    .redirectErrorStream(true)
                                    .start();
                    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
                    assertEquals(0, process.waitFor(), output);
                    return output;
                });
    }

    private void startAgent() {
        agent = new ContainerResolvers(shared, MemoryDns::noUpstream);
        agent.serve(List.of(container));
        assertEquals(List.of(), agent.problems());
    }

    private void awaitSocketsClosed() {
        Eventually.holds(
                "the agent's sockets are closed",
                () -> !sh("ss -Hanutp").matches("(?s).*(:61053|127.0.0.12)[^\\n]*users.*"));
    }

    private void send(String name) throws IOException {
        byte[] query = Dns.query(name, "A");
        client.send(new DatagramPacket(query, query.length));
    }

    private String receive() throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        client.receive(packet);
        return Dns.read(packet.getData());
    }

    private String resolve(String name) throws IOException {
        send(name);
        return receive();
    }

    @Test
    void servesARunningContainerAndCleansUpOnDetach() throws IOException {
        assertEquals("NXDOMAIN", resolve("remote"));
        startAgent();
        assertEquals(FROM_AGENT, resolve("remote"));
        assertEquals(FROM_DOCKER, resolve("www.example"));
        assertEquals("NXDOMAIN", resolve("missing"));
        assertEquals(
                FROM_AGENT,
                Dns.read(
                        agent.queryFrom(
                                container, DnsQuery.parse(Dns.query("remote", "A"), true))));
        agent.serve(List.of());
        assertEquals("NXDOMAIN", resolve("remote"));
        assertEquals("table ip nat\n", sh("nft list tables"));
        awaitSocketsClosed();
    }

    @Test
    void aStoppedAgentIsBypassedWithoutNxdomain() throws IOException {
        startAgent();
        assertEquals(FROM_AGENT, resolve("remote"));
        agent.close();
        assertEquals(FROM_DOCKER, resolve("www.example"));
        sh("nft flush set inet warren_dns wr_restarting"); // as after its timeout
        assertEquals("SERVFAIL", resolve("remote"));
        awaitSocketsClosed();
        startAgent();
        assertEquals(FROM_AGENT, resolve("remote"));
        assertEquals("NXDOMAIN", resolve("missing"));
    }

    @Test
    void nxdomainIsDroppedDuringARestartButNotALongOutage() throws IOException {
        startAgent();
        agent.close();
        sh(
                "nft 'flush set inet warren_dns wr_restarting; add element inet warren_dns wr_restarting { ipv4 timeout 1h }'");
        client.setSoTimeout(300);
        assertThrows(SocketTimeoutException.class, () -> resolve("remote"));
        client.setSoTimeout(20_000);
        sh("nft 'flush set inet warren_dns wr_restarting; flush set inet warren_dns wr_uncertain'");
        assertEquals("NXDOMAIN", resolve("remote"));
    }

    @Test
    void aKilledAgentCostsOneRetry() throws IOException {
        try (var _ = openResolver()) {
            assertEquals(FROM_AGENT, resolve("remote"));
        }
        awaitSocketsClosed();
        assertThrows(PortUnreachableException.class, () -> resolve("www.example"));
        assertEquals(FROM_DOCKER, resolve("www.example"));
        startAgent();
        assertEquals(FROM_AGENT, resolve("remote"));
    }

    private NamespaceResolver openResolver() throws IOException {
        var resolver =
                new NamespaceResolver(
                        shared, MemoryDns::noUpstream, namespace.id(), List.of(container));
        resolver.update(
                List.of(container),
                ContainerDnsRules.DOCKER,
                ContainerDnsRules.DOCKER,
                System.nanoTime());
        return resolver;
    }

    private void updateLater(NamespaceResolver resolver) throws IOException {
        resolver.update(
                List.of(container),
                ContainerDnsRules.DOCKER,
                ContainerDnsRules.DOCKER,
                System.nanoTime() + NamespaceResolver.VERIFY_NANOS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete table inet warren_dns",
                "flush table inet warren_dns",
                "add element inet warren_dns wr_down { ipv4 }"
            })
    void repairsItsRules(String damage) throws IOException {
        try (var resolver = openResolver()) {
            sh("nft " + damage);
            assertEquals("NXDOMAIN", resolve("remote"));
            updateLater(resolver);
            assertEquals(FROM_AGENT, resolve("remote"));
        }
    }

    @Test
    void replacesTheRulesOfAnotherVersion() throws IOException {
        try (Nftables nftables = namespace.run(Nftables::open)) {
            ContainerDnsRules.forHostServers(List.of()).install(namespace, nftables);
        }
        startAgent();
        assertFalse(sh("nft list table inet warren_dns").contains("169.254.1.1"));
    }

    @Test
    void failsAQueryThatDockerNeverAnswers() throws IOException {
        try (var resolver = openResolver()) {
            send("slow.example");
            assertEquals(FROM_AGENT, resolve("remote"));
            updateLater(resolver);
            assertEquals("SERVFAIL", receive());
        }
    }

    @Test
    void closesOpenConnectionsWithTheContainer() throws IOException {
        try (Socket socket =
                namespace.run(() -> SocketChannel.open(StandardProtocolFamily.INET)).socket()) {
            try (var _ = openResolver()) {
                socket.connect(DOCKER);
                DnsExchange.write(socket, Dns.query("remote", "A"));
                assertEquals(FROM_AGENT, Dns.read(DnsExchange.read(socket, 512)));
            }
            DnsExchange.write(socket, Dns.query("remote", "A"));
            assertThrows(IOException.class, () -> DnsExchange.read(socket, 512));
        }
    }

    @Test
    void identifiesTheClientByAllItsAttachments() throws IOException {
        startAgent();
        agent.serve(
                List.of(
                        container,
                        new Container(
                                "(docker) 2",
                                container.names(),
                                container.netns(),
                                null,
                                IpAddress.parse("10.100.200.2"),
                                "eth1")));
        assertEquals("10.100.0.2 10.100.200.2", resolve("whoami"));
    }

    @Test
    void neverEntersAnotherNamespaceAtTheSamePath() {
        assertThrows(
                IOException.class,
                new Sockets.InContainer(container.netns(), new NamespaceId(0, 0), null)::udp);
    }

    @Test
    void slowQueriesRunConcurrentlyAndDelayNoOthers() throws IOException {
        startAgent();
        for (int i = 0; i < 99; i++) {
            send("slow.example");
        }
        assertEquals(FROM_AGENT, resolve("remote"));
        send("slow.example");
        for (int i = 0; i < 100; i++) {
            assertEquals(FROM_DOCKER, receive());
        }
    }

    @Test
    void followsARestartedDockerToItsNewPort() throws Exception {
        startAgent();
        assertEquals(FROM_DOCKER, resolve("www.example"));
        docker.close();
        startDocker(40002);
        assertEquals(FROM_DOCKER, resolve("www.example"));
        docker.close();
        assertEquals("SERVFAIL", resolve("www.example"));
        assertEquals(FROM_AGENT, resolve("remote"));
    }

    @Test
    void tracksLateAndDeletedNamespaces() throws IOException {
        Path late = directory.resolve("late");
        container =
                new Container(
                        container.name(),
                        container.names(),
                        late,
                        null,
                        container.address(),
                        "eth0");
        startAgent();
        Files.createSymbolicLink(late, directory.resolve("netns"));
        Eventually.holds(
                "the rules are loaded", () -> sh("nft list tables").contains("warren_dns"));
        assertEquals(FROM_DOCKER, resolve("www.example"));
        assertEquals(FROM_AGENT, resolve("remote"));
        Files.delete(late);
        awaitSocketsClosed();
    }

    @Test
    void reportsANamespaceThatDoesNotAppearUntilItDoes() throws IOException {
        Path empty = Files.createFile(directory.resolve("empty"));
        agent = new ContainerResolvers(shared, MemoryDns::noUpstream, Duration.ofMillis(50));
        agent.serve(
                List.of(
                        new Container(
                                container.name(),
                                container.names(),
                                empty,
                                null,
                                container.address(),
                                "eth0")));
        assertEquals(List.of(), agent.problems());
        Eventually.holds("it is reported", () -> !agent.problems().isEmpty());
        assertEquals(
                List.of(
                        "cannot set up DNS in container web: the agent finds no network namespace for it in "
                                + directory),
                agent.problems().getFirst().evidence());
        Files.delete(empty);
        Files.createSymbolicLink(empty, directory.resolve("netns"));
        Eventually.holds("the report clears", () -> agent.problems().isEmpty());
        Eventually.holds(
                "the rules are loaded", () -> sh("nft list tables").contains("warren_dns"));
    }

    @Test
    void recognizesADockerContainerThatWasAttachedByHand() throws IOException {
        container =
                new Container(
                        "web",
                        container.names(),
                        container.netns(),
                        namespace.id(),
                        container.address(),
                        "eth1");
        startAgent();
        assertEquals(FROM_AGENT, resolve("remote"));
        assertEquals(FROM_DOCKER, resolve("www.example"));
    }

    @Test
    void reportsAPortInUseAndKeepsDockersResolver() throws IOException {
        try (var _ = namespace.run(() -> new DatagramSocket(ContainerDnsRules.PORT))) {
            agent.serve(List.of(container));
            assertTrue(
                    agent.problems()
                            .getFirst()
                            .evidence()
                            .getFirst()
                            .startsWith(
                                    "cannot set up DNS in container web: cannot listen on 127.0.0.11 port 61053"));
            assertEquals(FROM_DOCKER, resolve("www.example"));
            agent.serve(List.of());
            assertEquals(List.of(), agent.problems());
        }
    }
}
