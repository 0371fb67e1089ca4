// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.FailClosedMarks;
import warren.agent.machine.firewall.HostPorts;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.firewall.PortMappingRules;
import warren.agent.machine.firewall.UnusedAddresses;
import warren.agent.machine.firewall.WorkerRules;
import warren.agent.machine.kernel.Forwarding;
import warren.cluster.probe.Probe;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.linux.namespace.NetworkNamespace;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Real sockets behind the real nftables ruleset, on two machines. On each, another program uses
/// the tunnel's port.
@Tag("root")
class ProbeSocketTest {
    private static final int PORT = 51820;

    private record Received(Endpoint from, ByteBuffer payload) {}

    @AutoClose private final Lan lan = new Lan();
    private final BlockingQueue<Received> atA = new LinkedBlockingQueue<>();
    private final BlockingQueue<Received> atB = new LinkedBlockingQueue<>();
    private ProbeSocket a;
    private ProbeSocket b;
    private DatagramSocket tunnelB;

    @BeforeEach
    void open() throws IOException {
        Machine one = lan.machine("a", 1);
        Machine other = lan.machine("b", 2);
        a = open(one, atA);
        b = open(other, atB);
        tunnelB = inside(other, () -> new DatagramSocket(PORT));
        tunnelB.setSoTimeout(60_000);
        lan.bridge().sh("ip link set port1 mtu 1400"); // silently drops larger packets
    }

    private static ProbeSocket open(Machine machine, BlockingQueue<Received> received)
            throws IOException {
        ProbeSocket socket =
                inside(
                        machine,
                        () ->
                                UdpProbeSocket.open(
                                        (from, payload) ->
                                                received.add(
                                                        new Received(
                                                                from, ByteBuffer.wrap(payload)))));
        NftRuleset rules =
                new NftRuleset(
                        "wg0",
                        List.of(IpPrefix.parse("10.100.0.0/16"), IpPrefix.parse("fd22::/48")),
                        IpPrefix.parse("fd11::/48"),
                        List.of(),
                        Forwarding.Borrowed.NONE,
                        new NftRuleset.Ports(PORT, socket.port(), 0),
                        List.of(),
                        NftRuleset.Isolation.NONE,
                        new HostPorts(List.of(), List.of(), PORT, 51821),
                        NftRuleset.Devices.NONE,
                        List.of(),
                        AccessFilters.NONE,
                        UnusedAddresses.NONE,
                        FailClosedMarks.NONE,
                        WorkerRules.NONE,
                        PortMappingRules.NONE);
        machine.runWithInput(rules.text(Set.of()), "nft", "-f", "-").orFail();
        return socket;
    }

    private static <T> T inside(Machine machine, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        try (NetworkNamespace network = NetworkNamespace.open(machine.network())) {
            return network.run(work);
        }
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
        tunnelB.close();
    }

    private static byte[] probe(int length) {
        return ByteBuffer.allocate(length).putInt(Probe.MAGIC).array();
    }

    private static Received next(BlockingQueue<Received> received) throws InterruptedException {
        return Objects.requireNonNull(received.poll(60, TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @CsvSource({"10.9.0.1, 10.9.0.2, 28", "fd09::1, fd09::2, 48"})
    void probesUseTheTunnelPortsAndAreNeverFragmented(String own, String peer, int headers)
            throws Exception {
        Endpoint there = Endpoint.of(IpAddress.parse(peer), PORT);
        a.send(there, probe(1410 - headers));
        a.send(there, probe(1400 - headers));
        Received request = next(atB);
        assertEquals(ByteBuffer.wrap(probe(1400 - headers)), request.payload());
        assertEquals(Endpoint.of(IpAddress.parse(own), PORT), request.from().withoutSource());
        assertEquals(there.address(), request.from().source());

        b.send(request.from(), probe(60));
        assertEquals(there, next(atA).from().withoutSource());
        a.send(there, probe(1501 - headers)); // exceeds the first link's MTU
        a.send(there, probe(61));
        assertEquals(61, next(atB).payload().capacity());
    }

    @Test
    void disguisedProbesUseTheTunnelPortsToo() throws InterruptedException {
        byte[] disguised = ByteBuffer.allocate(148).putInt(0x0100_0000).putInt(Probe.MAGIC).array();
        a.send(Endpoint.of(IpAddress.parse("10.9.0.2"), PORT), disguised);
        Received request = next(atB);
        assertEquals(ByteBuffer.wrap(disguised), request.payload());
        assertEquals(PORT, request.from().port());
    }

    @Test
    void tunnelDatagramsAreNotRedirected() throws IOException {
        try (DatagramSocket tunnelA = inside(lan.machine("c", 3), () -> new DatagramSocket(PORT))) {
            for (byte[] message : List.of(probe(60), new byte[] {4, 0, 0, 0})) {
                tunnelA.send(
                        new DatagramPacket(
                                message, message.length, InetAddress.ofLiteral("10.9.0.2"), PORT));
            }
        }
        DatagramPacket received = new DatagramPacket(new byte[100], 100);
        tunnelB.receive(received);
        assertEquals(4, received.getLength());
    }

    @Test
    void keepsReceivingAfterTheReceiverThrows() throws Exception {
        Machine machine = lan.machine("c", 3);
        var secondByte = new CompletableFuture<Byte>();
        ProbeSocket.Receiver receiver = (_, payload) -> secondByte.complete(payload[1]);
        try (ProbeSocket socket = inside(machine, () -> UdpProbeSocket.open(receiver));
                DatagramSocket sender = inside(machine, () -> new DatagramSocket())) {
            sender.connect(InetAddress.getLoopbackAddress(), socket.port());
            sender.send(new DatagramPacket(new byte[1], 1)); // too short, so the receiver throws
            sender.send(new DatagramPacket(new byte[] {0, 7}, 2));

            assertEquals((byte) 7, secondByte.get(20, TimeUnit.SECONDS));
        }
    }
}
