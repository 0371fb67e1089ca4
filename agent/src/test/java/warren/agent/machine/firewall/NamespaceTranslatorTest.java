// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.linux.conntrack.Connection;
import warren.linux.conntrack.Flow;
import warren.linux.sockdiag.TcpConnections;
import warren.net.IpAddress;

final class NamespaceTranslatorTest {
    @ParameterizedTest
    @CsvSource({
        "6, true, 247.0.0.1, 10.100.2.2, 801, false", // an open TCP connection
        "6, true, 247.0.0.1, 10.100.2.2, 802, true", // the client has given it up
        "6, false, 247.0.0.1, 10.100.2.2, 801, true", // an unanswered SYN
        "17, true, 247.0.0.1, 10.100.2.2, 801, true",
        "17, true, 247.0.0.1, 10.100.1.2, 801, false", // the replica is still there
        "17, true, 10.100.2.2, 10.100.2.2, 801, false" // not through the stable address
    })
    void whichFlowsMove(
            int protocol,
            boolean assured,
            String destination,
            String replica,
            int openPort,
            boolean moves) {
        var flow =
                new Connection(
                        new Flow(
                                protocol,
                                IpAddress.parse("10.100.0.2"),
                                801,
                                IpAddress.parse(destination),
                                2049),
                        new Flow(
                                protocol,
                                IpAddress.parse(replica),
                                2049,
                                IpAddress.parse("10.100.0.2"),
                                801),
                        true,
                        false,
                        assured,
                        false,
                        0,
                        true,
                        0,
                        null);
        var update =
                new AddressTranslator.Update(
                        null,
                        List.of(),
                        AddressTranslator.Change.NONE,
                        Map.of(
                                IpAddress.parse("247.0.0.1"),
                                Set.of(IpAddress.parse("10.100.1.2"))));
        var open =
                List.of(
                        new TcpConnections.Connection(
                                flow.initiator(), openPort, flow.destination(), 2049));
        assertEquals(
                moves,
                NamespaceTranslator.isStale(flow, update)
                        && !NamespaceTranslator.isOpen(flow, NamespaceTranslator.Ends.of(open)));
    }
}
