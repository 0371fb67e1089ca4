// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import warren.lab.Command;
import warren.lab.Docker;
import warren.lab.WarrenNode;
import warren.systemtest.Manual;

/// The README's quick start: its text, and the scripts of its three steps.
record QuickStart(String text, String create, String join, String ping) {
    /// The lab has no registry, so host programs stand in for the README's images.
    private static final String IMAGES =
            """
            programs="/usr/bin/sleep /usr/bin/ping"
            libraries=$(ldd $programs | grep -o '/[^ ]* ' | sort -u)
            tar -ch $programs $libraries | docker import --change 'CMD ["sleep", "1000"]' - redis
            docker tag redis alpine
            """;

    static QuickStart read() throws IOException {
        String text = Manual.section("README.md", "Quick start");
        List<String> blocks = Manual.shellBlocks(text);
        assertEquals(3, blocks.size(), "expected the steps: create, join, ping");
        return new QuickStart(text, blocks.get(0), blocks.get(1), blocks.get(2));
    }

    /// Starts the agent and Docker, which the quick start assumes to be running.
    static void prepare(WarrenNode node, Docker docker) {
        node.machine().sh("rm -f /etc/resolv.conf; echo nameserver 10.9.0.9 >/etc/resolv.conf");
        node.startAgent();
        docker.start();
        node.machine().sh(IMAGES);
    }

    static Command.Result run(WarrenNode node, String script, String input) {
        return node.machine().runWithInput(input, "sh", "-ec", script);
    }

    /// Runs a script whose last line of output is an invitation, and returns that line.
    static String invitation(WarrenNode node, String script) {
        return run(node, script, "").orFail().out().lines().toList().getLast();
    }

    /// Runs the last step on `second`. The container `db` on `first` must answer.
    void assertPings(WarrenNode second, WarrenNode first) {
        String output = run(second, ping, "").orFail().out();
        String db = first.machine().sh("docker inspect db");
        String responder =
                Manual.find("bytes from \\S+ \\((.*?)\\)", output).stream()
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(output));
        assertTrue(db.contains('"' + responder + '"'), output + db);
    }
}
