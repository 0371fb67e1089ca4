// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Command;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Workers and the last release, which knows only admins.
@Tag("root")
@Tag("long")
final class WorkerUpgradeTest {
    private static final String DB = "10.100.0.2";
    private static final String WEB = "10.100.0.3";

    private final String old = Fixtures.path("old-release", Fixtures.LAST_RELEASE);
    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = new WarrenNode(lan.machine("a", 1), old);
    private final WarrenNode b = Dist.node(lan, "b", 2);
    private final WarrenNode worker = Dist.node(lan, "worker", 3);
    private final WarrenNode late = new WarrenNode(lan.machine("late", 4), old);

    private static void assertFails(String reason, Command.Result result) {
        assertTrue(result.exit() != 0 && result.err().contains(reason), result::toString);
    }

    @Test
    void workersNeedUpgradedAdminsAndARolledBackAdminGivesThemNoAccess() {
        a.init();
        b.join(a);
        a.container("db", DB);
        b.container("web", WEB);
        b.awaitPing("web", DB);
        assertFails("upgrade Warren on a", b.warren("invite", "--worker"));

        a.upgradeWithTunnel(Dist.launcher());
        b.await("a has upgraded", _ -> b.warren("invite", "--worker").exit() == 0);
        worker.startAgent();
        worker.warrenReading(
                        a.warren("invite", "--worker").orFail().out(),
                        "join",
                        "-",
                        "--name",
                        "worker")
                .orFail();
        worker.container("job", null);
        worker.awaitPing("job", DB);
        worker.awaitPing("job", WEB);
        late.startAgent();
        assertFails("another version", late.warrenReading(b.invitation(), "join", "-"));
        assertTrue(
                late.warrenReading(
                                        b.ask(AgentCalls::token).token(),
                                        "join",
                                        "-",
                                        "--via",
                                        "10.9.0.2")
                                .exit()
                        != 0);
        assertTrue(b.log().contains("needs a later version of Warren"), b::log);

        String unused = a.warren("invite", "--worker").orFail().out();
        a.upgradeWithTunnel(old);
        b.awaitPing("web", DB);
        assertFalse(worker.reaches("job", DB));
        assertFalse(
                worker.machine()
                        .succeeds(
                                "ping", "-c1", "-W1", a.ask(AgentCalls::status).node().address()));
        late.upgrade(Dist.launcher());
        assertTrue(late.warrenReading(unused, "join", "-").exit() != 0, "it would become an admin");
        b.awaitProblem("a does not know this cluster's workers");

        a.upgradeWithTunnel(Dist.launcher());
        worker.awaitPing("job", DB);
    }
}
