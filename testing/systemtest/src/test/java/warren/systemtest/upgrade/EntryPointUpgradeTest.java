// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.upgrade;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Office;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Paths;

/// WebSocket, devices and access rules, with the last release or this build at each end.
///
///     blocked (web, guest) ─ office with only HTTPS ─ entry (db, open) ─ laptop
@Tag("root")
@Tag("long")
final class EntryPointUpgradeTest {
    private static final String DB = "10.100.0.2";
    private static final String WEB = "10.100.0.3";
    private static final String OPEN = "10.100.0.4";

    private final String old = Fixtures.path("old-release", Fixtures.LAST_RELEASE);
    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Office office = Office.on(internet, 1);
    private final WarrenNode entry = new WarrenNode(internet.machine("entry", 1), old);
    private final WarrenNode blocked =
            new WarrenNode(office.machine("blocked", 2), Dist.launcher());
    private final Laptop laptop = new Laptop(internet.machine("laptop", 2));

    @Test
    void trafficAndRulesSurviveUpgradesAndRollbacks() {
        office.allowOnlyHttps();
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);
        blocked.joinByInvitation(entry);
        entry.container("db", DB, "web");
        entry.container("open", OPEN);
        blocked.container("web", WEB, "db laptop");
        blocked.container("guest", null);
        laptop.up(entry.warren("device", "add", "laptop").orFail().out());
        assertWorks();

        entry.upgrade(Dist.launcher());
        entry.warren("device", "add", "rewrites-the-file").orFail();
        assertWorks();

        blocked.upgrade(old); // all its state was written by the current build
        assertWorks();

        entry.upgrade(old);
        assertWorks();

        blocked.upgrade(Dist.launcher());
        assertWorks();
    }

    private void assertWorks() {
        Paths.await(blocked, "entry", "websocket");
        Paths.await(entry, "blocked", "websocket");
        List.of(entry, blocked).forEach(WarrenNode::awaitHealthy);
        blocked.awaitPing("web", DB);
        entry.awaitPing("db", WEB);
        laptop.awaitPing("web.warren.internal");
        blocked.awaitPing("guest", OPEN);
        assertFalse(blocked.reaches("guest", DB));
        assertFalse(entry.reaches("open", WEB));
        assertFalse(laptop.reaches(DB));
    }
}
