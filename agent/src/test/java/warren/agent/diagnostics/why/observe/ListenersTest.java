// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.container.Ports;
import warren.agent.machine.kernel.SocketTable;
import warren.control.Diagnosis;
import warren.net.IpAddress;

public class ListenersTest {
    /// @param bound addresses, where `::only` stands for `::` with `IPV6_V6ONLY`, and a
    ///     leading `!` marks a full accept queue. `%lo` binds a socket to an interface
    public static Listeners of(String address, String bound, int port) {
        var sockets =
                Stream.of(bound.split(" "))
                        .map(
                                it ->
                                        new SocketTable.Listener(
                                                IpAddress.parse(it.replaceAll("only|!|%.*", "")),
                                                port,
                                                it.endsWith("only"),
                                                it.startsWith("!"),
                                                it.contains("%")))
                        .toList();
        return new Listeners(
                sockets,
                List.of(),
                "web",
                "db",
                IpAddress.parse(address),
                Ports.parse(":5432/tcp"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
    # destination | bound to | port | problem
    10.100.0.3 | 0.0.0.0 | 5432 |
    10.100.0.3 | :: | 5432 |
    10.100.0.3 | 127.0.0.1 10.100.0.3 | 5432 |
    fd00::3 | :: | 5432 |
    fd00::3 | ::only | 5432 |
    10.100.0.3 | ::only 0.0.0.0 | 5432 |
    10.100.0.3 | ::only | 5432 | db accepts only IPv6 on port 5432/tcp
    10.100.0.3 | ::only 127.0.0.1 | 5432 | db listens on port 5432/tcp, but not at 10.100.0.3
    10.100.0.3 | ::only | 5433 | nothing listens on port 5432/tcp of db; check
    fd00::3 | 0.0.0.0 | 5432 | db listens on port 5432/tcp, but not at fd00:
    10.100.0.3 | 127.0.0.1 172.18.0.2 | 5432 | db listens on port 5432/tcp, but not at 10.100.0.3
    10.100.0.3 | 127.0.0.1 ::1 | 5432 | db listens on port 5432/tcp only on localhost
    10.100.0.3 | 0.0.0.0 :: | 5433 | nothing listens on port 5432/tcp of db (db does listen on 5433)
    10.100.0.3 | 127.0.0.11 | 41234 | nothing listens on port 5432/tcp of db; check
    """)
    void explainsAClosedPort(String address, String bound, int port, String problem) {
        Diagnosis closed = of(address, bound, port).closed();

        assertTrue(
                problem == null ? closed == null : closed.line().startsWith(problem),
                String.valueOf(closed));
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 5432,",
        "!0.0.0.0, 5433,",
        "!0.0.0.0, 5432, new connections time out",
        "!10.100.0.3 0.0.0.0, 5432, new connections time out",
        "!:: ::, 5432, some connections time out",
        "!0.0.0.0 10.100.0.3, 5432,",
        "!:: 0.0.0.0, 5432,",
        "!127.0.0.1 !::only, 5432,"
    })
    void reportsAFullQueueOnlyIfItsSocketReceivesTheConnection(
            String bound, int port, String words) {
        Diagnosis overloaded = of("10.100.0.3", bound, port).overloaded();

        assertTrue(
                words == null ? overloaded == null : overloaded.line().contains(words),
                String.valueOf(overloaded));
    }
}
