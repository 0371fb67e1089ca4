// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.DebianPackage;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Office;
import warren.lab.WarrenNode;
import warren.systemtest.Manual;
import warren.systemtest.Paths;

/// Follows the README's quick start on two Docker hosts that have the `.deb` installed. The second
/// is behind a firewall that filters WireGuard.
///
/// `./dev soak packages` runs it. Its name keeps it out of other runs, which have no package.
@Tag("root")
final class PackagedQuickStart {
    private static final String LAUNCHER = "/usr/bin/warren";

    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Office office = Office.on(internet, 1);
    private final WarrenNode first = new WarrenNode(internet.machine("first", 1), LAUNCHER);
    private final WarrenNode second = new WarrenNode(office.machine("second", 2), LAUNCHER);
    private final Docker firstDocker = new Docker(first.machine());
    private final Docker secondDocker = new Docker(second.machine());

    @Test
    void aHostBehindAWireguardFilterReachesTheOtherByFollowingTheAdvice() throws IOException {
        QuickStart readme = QuickStart.read();
        String setting =
                mentioned(readme, "add `(.*?)` to\\s`/etc/warren/agent.conf` on the first");
        String invite = mentioned(readme, "`systemctl restart warren`. Then run `(.*?)` and join");
        internet.gateway("gateway", 9);
        office.filterWireguard();
        install(first, firstDocker);
        install(second, secondDocker);

        String invitation = QuickStart.invitation(first, readme.create());
        QuickStart.run(second, readme.join(), invitation).orFail();
        assertNotEquals(0, QuickStart.run(second, readme.ping(), "").exit(), "the filter works");
        second.awaitProblem("filters WireGuard");
        String status = second.warren("status").orFail().out();
        assertTrue(status.contains("set `" + setting + "`"), status);

        first.machine().sh("echo '" + setting + "' >>/etc/warren/agent.conf");
        first.stopAgent("TERM");
        first.startAgent();
        QuickStart.run(second, readme.join(), QuickStart.invitation(first, invite)).orFail();

        // The node soon retries the direct path, which interrupts traffic for as long as the
        // README's ping runs. It reports the filter after that, and then waits at least a minute.
        second.awaitProblem("something filters WireGuard on the direct path to first");
        readme.assertPings(second, first);
        assertEquals("websocket", second.ask(agent -> Paths.path(agent, "first")));
    }

    /// The first group of the only match in the quick start.
    private static String mentioned(QuickStart readme, String regex) {
        List<String> found = Manual.find(regex, readme.text());
        assertEquals(1, found.size(), "matches in the quick start of " + regex);
        return found.getFirst();
    }

    private static void install(WarrenNode node, Docker docker) {
        Machine machine = node.machine();
        machine.useOwnHostname();
        machine.sh("rm -r /etc/warren"); // the package brings its own configuration
        DebianPackage.install(machine, Path.of(System.getProperty("warren.deb")));
        assertEquals("/usr/lib/warren/bin/warren\n", machine.sh("realpath $(command -v warren)"));
        QuickStart.prepare(node, docker);
    }
}
