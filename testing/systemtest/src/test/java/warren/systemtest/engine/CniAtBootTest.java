// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Command;
import warren.lab.Machine;
import warren.systemtest.Manual;

/// The plugin on a systemd host whose agent does not listen yet, as a Quadlet container can find it
/// at boot.
@Tag("root")
final class CniAtBootTest {
    /// Stands in for an agent that starts a second later, and answers one request.
    private static final String LATE_AGENT =
            """
            use IO::Socket::UNIX;
            sleep 1;
            $server = IO::Socket::UNIX->new(Local => '/run/warren/agent.sock', Listen => 1) or die;
            $client = $server->accept;
            sysread $client, $request, 65536;
            print $client "HTTP/1.1 200 OK\\r\\n\\r\\nattached";
            """;

    @AutoClose private final Machine host = new Machine("host");

    @BeforeEach
    void prepare() {
        host.export("plugin", Manual.ROOT.resolve("packaging/cni").toString());
        host.sh("mkdir -p /run/systemd/system");
        host.write("/run/agent.pl", LATE_AGENT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"CNI_COMMAND=ADD perl \"$plugin\"", "perl \"$plugin\" setup /run/netns/web"})
    void attachingWaitsForTheAgent(String call) {
        assertEquals("attached", host.sh("perl /run/agent.pl >/dev/null 2>&1 & " + call).strip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DEL", "STATUS", "teardown"})
    void otherCallsDoNotWait(String command) {
        host.export("CNI_COMMAND", command);
        int exit = host.run("sh", "-c", "timeout 20 perl \"$plugin\"").exit();
        assertEquals(command.equals("STATUS") ? 1 : 0, exit);
    }

    @ParameterizedTest
    @CsvSource({"413, 7, shorten the network configuration", "503, 11, try again"})
    void aRefusedRemovalFails(String status, int code, String advice) {
        host.write("/run/agent.pl", LATE_AGENT.replace("200", status).replace("sleep 1;", ""));
        host.export("CNI_COMMAND", "DEL");
        String script =
                "perl /run/agent.pl >/dev/null 2>&1 & until grep -q ' 00010000 .*agent.sock' /proc/net/unix; do sleep 0.05; done; perl \"$plugin\"";
        Command.Result result = host.run("timeout", "20", "sh", "-c", script);
        assertEquals(1, result.exit());
        assertTrue(
                result.out().contains("\"code\":" + code + ",") && result.out().contains(advice),
                result.out());
    }

    @Test
    void theWaitIsLimited() {
        host.sh("sed 's/wait_seconds = 30/wait_seconds = 0.3/' \"$plugin\" >/run/cni");
        Command.Result result =
                host.run("timeout", "20", "perl", "/run/cni", "setup", "/run/netns/web");
        assertEquals(1, result.exit());
        assertTrue(result.out().contains("agent does not answer"), result.out());
    }
}
