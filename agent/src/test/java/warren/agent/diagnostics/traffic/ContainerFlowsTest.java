// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.LinuxHost;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.lab.Machine;
import warren.lab.Namespaces;
import warren.linux.conntrack.Flow;
import warren.linux.conntrack.TrackedFlow;
import warren.net.IpAddress;

final class ContainerFlowsTest {
    /// A small table is read from `/proc` if the kernel has that file, and a large table over
    /// netlink.
    @Tag("root")
    @ParameterizedTest
    @CsvSource({"127.0.0.1, 28, 3", "::1, 48, 3", "127.0.0.1, 28, 300"})
    void eachEntryIsListedWithItsBytes(String literal, int headers, int count) throws IOException {
        IpAddress address = IpAddress.parse(literal);
        InetAddress host = address.toInetAddress();
        Set<TrackedFlow> expected = new HashSet<>();
        List<TrackedFlow> listed = new ArrayList<>();
        try (Machine machine = new Machine("flows")) {
            machine.sh(
                    "ip link set lo up; nft 'table inet own { chain out { type filter hook output priority 0; ct state new; }; }'; sysctl -qw net.netfilter.nf_conntrack_acct=1");
            Namespaces.inside(
                    machine.network(),
                    () -> {
                        try (var server = new DatagramSocket(9, host)) {
                            for (int port = 20_000; port < 20_000 + count; port++) {
                                boolean replies = port % 2 == 0;
                                try (var client = new DatagramSocket(port, host)) {
                                    client.send(new DatagramPacket(new byte[10], 10, host, 9));
                                    if (replies) {
                                        server.send(
                                                new DatagramPacket(new byte[10], 10, host, port));
                                    }
                                }
                                var request = new Flow(17, address, port, address, 9);
                                expected.add(
                                        new TrackedFlow(
                                                request,
                                                request.reversed(),
                                                replies,
                                                (replies ? 2L : 1L) * (headers + 10)));
                            }
                        }
                        TrackedFlow.scan(listed::add);
                        return true;
                    });
        }

        assertEquals(expected, Set.copyOf(listed));
        assertEquals(count, listed.size());
    }

    @Tag("root")
    @Test
    void aContainerThatTracksNothingIsNotTakenForIdle() throws IOException {
        try (var namespace = warren.linux.testing.Namespaces.createUnnamed()) {
            var container =
                    new Container(
                            "web",
                            ContainerNames.of("web"),
                            namespace.path(),
                            namespace.id(),
                            IpAddress.parse("10.100.0.2"),
                            Container.INTERFACE);
            Host host = new LinuxHost(new FakeTunnel());
            assertEquals(
                    "the container does not track its connections",
                    assertThrows(IOException.class, () -> host.scanConntrack(container, _ -> {}))
                            .getMessage());
        }
    }
}
