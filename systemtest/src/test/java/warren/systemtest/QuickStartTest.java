// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// Runs the commands of the README's quick start on two Docker hosts.
@Tag("root")
final class QuickStartTest {
    /// The lab has no registry, so host programs stand in for the README's images.
    private static final String IMAGES =
            """
            programs="/usr/bin/sleep /usr/bin/ping"
            libraries=$(ldd $programs | grep -o '/[^ ]* ' | sort -u)
            tar -ch $programs $libraries | docker import --change 'CMD ["sleep", "1000"]' - redis
            docker tag redis alpine
            """;

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode first = Dist.node(lan, "first", 1);
    private final WarrenNode second = Dist.node(lan, "second", 2);
    @AutoClose private final Docker firstDocker = new Docker(first.machine());
    @AutoClose private final Docker secondDocker = new Docker(second.machine());

    @Test
    void aContainerPingsOneOnTheOtherHostByName() throws IOException {
        List<String> blocks = Manual.shellBlocks(Manual.section("README.md", "Quick start"));
        assertEquals(3, blocks.size(), "expected the steps: create, join, ping");
        lan.gateway("gateway", 9);
        prepare(first, firstDocker);
        prepare(second, secondDocker);

        String token = run(first, blocks.get(0), "").lines().toList().getLast();
        run(second, blocks.get(1), token);
        String ping = run(second, blocks.get(2), "");

        String db = first.machine().sh("docker inspect db");
        String responder =
                Manual.find("bytes from \\S+ \\((.*?)\\)", ping).stream()
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(ping));
        assertTrue(db.contains('"' + responder + '"'), ping + db);
    }

    private static void prepare(WarrenNode node, Docker docker) {
        node.machine().sh("rm -f /etc/resolv.conf; echo nameserver 10.9.0.9 >/etc/resolv.conf");
        node.machine().prependToPath(Path.of(Dist.launcher()).getParent().toString());
        node.startAgent();
        docker.start();
        node.machine().sh(IMAGES);
    }

    private static String run(WarrenNode node, String script, String input) {
        return node.machine().runWithInput(input, "sh", "-ec", script).orFail().out();
    }
}
