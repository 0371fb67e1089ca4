// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.naming.names.Dns;
import warren.net.IpAddress;

class HostUpstreamTest {
    private static FakeServer server(FakeServer.Behaviour behaviour) throws IOException {
        return new FakeServer(new DatagramSocket(0, InetAddress.getLoopbackAddress()), behaviour);
    }

    private static String resolve(FakeServer... servers) {
        Upstream upstream =
                new HostUpstream(
                        () -> Stream.of(servers).map(FakeServer::local).toList(), new Random(1));
        return Dns.read(
                upstream.forward(DnsQuery.parse(Dns.query("example.com", "A"), false)).join());
    }

    @Test
    void skipsAServerThatRefuses() throws IOException {
        try (FakeServer refusing = server(query -> query.respond(DnsHeader.REFUSED));
                FakeServer working = server(query -> FakeServer.address(query, "192.0.2.1"))) {
            assertEquals("192.0.2.1", resolve(refusing, working));
            assertEquals("SERVFAIL", resolve(refusing));
            assertEquals("SERVFAIL", resolve());
        }
    }

    @Test
    void keepsWaitingForASlowServerWhileItTriesTheNext() throws IOException {
        CountDownLatch secondAsked = new CountDownLatch(1);
        try (FakeServer slow =
                        server(
                                query -> {
                                    secondAsked.await();
                                    return FakeServer.address(query, "192.0.2.1");
                                });
                FakeServer failing =
                        server(
                                query -> {
                                    secondAsked.countDown();
                                    return query.respond(DnsHeader.SERVFAIL);
                                })) {
            assertEquals("192.0.2.1", resolve(slow, failing));
        }
    }

    @Test
    void usesARandomIdAndIgnoresAResponseWithAnother() throws IOException {
        // The client's own ID is 0x1234.
        try (FakeServer forging =
                        server(
                                query ->
                                        DnsHeader.withId(
                                                FakeServer.address(query, "192.0.2.66"), 0x1234));
                FakeServer working = server(query -> FakeServer.address(query, "192.0.2.1"))) {
            assertEquals("192.0.2.1", resolve(forging, working));
        }
    }

    @Test
    void readsResolvConfAsLibcDoesAndSkipsItself(@TempDir Path directory) throws IOException {
        String text =
                """
                # généré en Latin-1
                #nameserver 192.0.2.9
                nameserver 169.254.1.1
                nameserver   127.0.0.53\r
                nameserver dns.example
                nameserver 2001:db8::1 # second
                nameserver 192.0.2.1
                nameserver 192.0.2.2
                """;
        Path file = Files.writeString(directory.resolve("resolv.conf"), text, ISO_8859_1);
        assertEquals(
                "[127.0.0.53, 2001:db8::1, 192.0.2.1]",
                HostResolvers.read(file).stream().map(IpAddress::of).toList().toString());
    }
}
