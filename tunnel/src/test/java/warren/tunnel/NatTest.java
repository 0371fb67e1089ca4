// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Nat;
import warren.linux.namespace.NetworkNamespace;

/// The lab's NAT routers behave as their declared types.
@Tag("root")
@Timeout(120)
class NatTest {
    private static final int PORT = 51820;

    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Lan home = new Lan(1);

    /// @param ports how many external ports one internal port gets for two destinations
    /// @param accepts which replies to the first pass the filter: from the port that it went to,
    ///     from another port, from another address
    @ParameterizedTest
    @CsvSource({
        "PORT_RESTRICTED, 1, true false false",
        "SYMMETRIC, 2, true false false",
        "ADDRESS_RESTRICTED, 1, true true false",
        "FULL_CONE, 1, true true true"
    })
    void eachNatTypeMapsAndFiltersCorrectly(Nat kind, int ports, String accepts) throws Exception {
        Machine inside = home.machine("inside", 2);
        Machine first = internet.machine("first", 1);
        Machine second = internet.machine("second", 2);
        Machine third = internet.machine("third", 3);
        kind.between(home, internet, 11);
        try (DatagramSocket ours = socket(inside, PORT);
                DatagramSocket asked = socket(first, PORT);
                DatagramSocket alsoAsked = socket(second, PORT);
                DatagramSocket otherPort = socket(first, PORT + 1);
                DatagramSocket otherHost = socket(third, PORT)) {
            InetSocketAddress seen = send(ours, "10.9.0.1", asked);
            InetSocketAddress seenBySecond = send(ours, "10.9.0.2", alsoAsked);
            assertEquals("10.9.0.11", seen.getAddress().getHostAddress());
            assertEquals(ports, List.of(seen, seenBySecond).stream().distinct().count());
            StringBuilder arrived = new StringBuilder();
            for (DatagramSocket from : List.of(asked, otherPort, otherHost)) {
                from.send(new DatagramPacket(new byte[1], 1, seen));
                arrived.append(arrived.isEmpty() ? "" : " ").append(receive(ours) != null);
            }
            assertEquals(accepts, arrived.toString());
        }
    }

    private static DatagramSocket socket(Machine machine, int port) throws Exception {
        try (NetworkNamespace network = NetworkNamespace.open(machine.network())) {
            return network.run(() -> new DatagramSocket(port));
        }
    }

    /// Sends a datagram, and returns the source address that the receiver sees.
    private static InetSocketAddress send(DatagramSocket from, String address, DatagramSocket to)
            throws IOException {
        var destination = new InetSocketAddress(address, to.getLocalPort());
        from.send(new DatagramPacket(new byte[1], 1, destination));
        return receive(to);
    }

    /// The sender of the next datagram; null if none comes.
    private static InetSocketAddress receive(DatagramSocket socket) throws IOException {
        socket.setSoTimeout(500);
        DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        try {
            socket.receive(packet);
            return (InetSocketAddress) packet.getSocketAddress();
        } catch (SocketTimeoutException _) {
            return null;
        }
    }
}
