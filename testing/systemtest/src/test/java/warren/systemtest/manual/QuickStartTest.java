// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Runs the commands of the README's quick start on two Docker hosts.
@Tag("root")
@Tag("docker")
final class QuickStartTest {
    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode first = Dist.node(lan, "first", 1);
    private final WarrenNode second = Dist.node(lan, "second", 2);
    private final Docker firstDocker = new Docker(first.machine());
    private final Docker secondDocker = new Docker(second.machine());

    @Test
    void aContainerPingsOneOnTheOtherHostByName() throws IOException {
        QuickStart readme = QuickStart.read();
        lan.gateway("gateway", 9);
        prepare(first, firstDocker);
        prepare(second, secondDocker);

        String invitation = QuickStart.invitation(first, readme.create());
        QuickStart.run(second, readme.join(), invitation).orFail();
        readme.assertPings(second, first);
    }

    private static void prepare(WarrenNode node, Docker docker) {
        node.machine().prependToPath(Path.of(Dist.launcher()).getParent().toString());
        QuickStart.prepare(node, docker);
    }
}
