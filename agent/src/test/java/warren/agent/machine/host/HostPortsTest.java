// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.config.AgentConfig;
import warren.agent.machine.configcheck.PortTable;
import warren.agent.machine.kernel.PortHolder;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.lab.Machine;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;

/// Reserves ports and finds their holders, in a namespace of the real kernel.
@Tag("root")
final class HostPortsTest {
    private static final String RESERVED = "/proc/sys/net/ipv4/ip_local_reserved_ports";

    @AutoClose private final Machine machine = new Machine("a");
    private final Host host = new LinuxHost(new FakeTunnel());
    @TempDir Path directory;

    @Test
    void noSocketGetsOneOfWarrensPortsByChance() throws IOException {
        machine.sh("sysctl -qw net.ipv4.ip_local_port_range='51820 51824'");
        reserve(new PortTable(AgentConfig.standard()).numbers());

        try (ProbeSocket probes = inside(() -> host.openProbes((_, _) -> {}));
                DatagramSocket tunnel = inside(() -> new DatagramSocket(51820))) {
            assertEquals(51824, probes.port());
            assertEquals(51820, tunnel.getLocalPort());
            assertThrows(IOException.class, () -> inside(DatagramSocket::new).close());
        }
    }

    @Test
    void keepsTheOperatorsReservations() throws IOException {
        machine.sh("echo 8000-8010,51821 >" + RESERVED);
        reserve(Set.of(51820, 51821, 51822));
        reserve(Set.of(51820, 51821, 51822));
        assertEquals("8000-8010,51820-51822", reserved());

        machine.sh("echo 9000," + reserved() + " >" + RESERVED);
        reserve(Set.of(51821, 51900));
        assertEquals("8000-8010,9000,51821,51900", reserved());

        reserve(Set.of());
        assertEquals("8000-8010,9000,51821", reserved());
    }

    @Test
    void writesAndClearsAListOfSeveralPages() throws IOException {
        reserve(IntStream.range(5000, 7000).mapToObj(i -> 2 * i).collect(Collectors.toSet()));
        assertEquals(2000, reserved().split(",", -1).length);
        reserve(Set.of());
        assertEquals("", reserved());
    }

    @Test
    void aConflictNamesTheProcess() throws IOException {
        String self = "java (PID " + ProcessHandle.current().pid() + ")";
        try (DatagramSocket _ = inside(() -> new DatagramSocket(51820));
                ServerSocket _ = inside(() -> new ServerSocket(51821))) {
            assertEquals(self, inside(() -> PortHolder.UDP.name(51820)));
            assertEquals("another program", inside(() -> PortHolder.TCP.name(51820)));
            IOException e =
                    assertThrows(
                            IOException.class,
                            () ->
                                    inside(
                                            () -> {
                                                host.refuseTakenJoinPort(51821);
                                                return true;
                                            }));
            assertTrue(e.toString().endsWith("in use by " + self), e::toString);
        }
    }

    @Test
    void aProgramAtAnotherAddressIsNotBlamed() throws IOException {
        IOException failure = new IOException("Address already in use");
        InetSocketAddress stub = new InetSocketAddress("127.0.0.53", 53);
        Function<String, NetworkNamespace.Work<String, IOException>> explain =
                address -> () -> PortHolder.explainEither(failure, IpAddress.parse(address), 53);
        String blamed =
                "Address already in use by java (PID " + ProcessHandle.current().pid() + ")";
        try (DatagramSocket _ = inside(() -> new DatagramSocket(stub))) {
            assertEquals(failure.getMessage(), inside(explain.apply("169.254.1.1")));
            assertEquals(blamed, inside(explain.apply("127.0.0.53")));
        }
        try (ServerSocket _ = inside(() -> new ServerSocket(53))) {
            assertEquals(blamed, inside(explain.apply("169.254.1.1")));
        }
    }

    @Test
    void aKernelSocketHasNoProcess() throws IOException {
        machine.sh("ip link add vx up type vxlan id 1 dstport 4789");
        assertTrue(inside(() -> PortHolder.UDP.name(4789)).startsWith("a kernel interface"));
    }

    private String reserved() {
        return machine.sh("dd bs=64k status=none if=" + RESERVED).strip();
    }

    private void reserve(Set<Integer> ports) throws IOException {
        boolean _ =
                inside(
                        () -> {
                            host.reservePorts(ports, directory);
                            return true;
                        });
    }

    private <T> T inside(NetworkNamespace.Work<T, IOException> work) throws IOException {
        try (NetworkNamespace network = NetworkNamespace.open(machine.network())) {
            return network.run(work);
        }
    }
}
