// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;

@Tag("root")
final class RawPingSocketTest {
    @AutoClose private final Lan lan = new Lan();

    @ParameterizedTest
    @CsvSource({"10.9.0.2, -1", "10.9.0.2, 0", "fd09::2, 1234567890123"})
    void aPingHasExactlyTheRequestedSize(String address, long number) throws IOException {
        Machine sender = lan.machine("a", 1);
        lan.machine("b", 2)
                .sh(
                        "nft 'table inet wall { chain wall { type filter hook input priority 0;"
                                + " meta length gt 1280 drop; }; }'");
        IpAddress to = IpAddress.parse(address);
        try (NetworkNamespace network = NetworkNamespace.open(sender.network())) {
            assertEquals(
                    3,
                    network.run(
                            () ->
                                    RawPingSocket.ping(
                                                    to,
                                                    5,
                                                    3,
                                                    1280,
                                                    number,
                                                    () -> Duration.ofSeconds(60))
                                            .cardinality()));
            assertEquals(
                    0,
                    network.run(
                            () ->
                                    RawPingSocket.ping(
                                                    to,
                                                    5,
                                                    3,
                                                    1281,
                                                    number,
                                                    () -> Duration.ofMillis(300))
                                            .cardinality()));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'limit rate over 1/minute burst 3 packets', '{0, 1, 2}'",
        "'numgen inc mod 2 0', '{1, 3, 5}'"
    })
    void tellsWhichPingsWereAnswered(String dropped, String expected) throws IOException {
        Machine sender = lan.machine("a", 1);
        lan.machine("b", 2)
                .sh(
                        "nft 'table inet wall { chain wall { type filter hook input priority 0;"
                                + (" icmp type echo-request " + dropped + " drop; }; }'"));
        IpAddress to = IpAddress.parse("10.9.0.2");
        try (NetworkNamespace network = NetworkNamespace.open(sender.network())) {
            BitSet answered =
                    network.run(
                            () -> RawPingSocket.ping(to, 6, 3, 0, 7, () -> Duration.ofSeconds(60)));
            assertEquals(expected, answered.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({"10.9.0.2", "fd09::2"})
    void aLargePingIsNotFragmented(String address) throws IOException {
        Machine sender = lan.machine("a", 1);
        lan.machine("b", 2);
        sender.sh("ip route add " + address + " dev eth0 mtu 1300");
        IpAddress to = IpAddress.parse(address);
        Duration timeout = Duration.ofSeconds(60);
        try (NetworkNamespace network = NetworkNamespace.open(sender.network())) {
            assertEquals(
                    1,
                    network.run(
                            () ->
                                    RawPingSocket.ping(to, 1, 1, 1300, 1, () -> timeout)
                                            .cardinality()));
            assertThrows(
                    IOException.class,
                    () -> network.run(() -> RawPingSocket.ping(to, 1, 1, 1301, 2, () -> timeout)));
        }
    }
}
