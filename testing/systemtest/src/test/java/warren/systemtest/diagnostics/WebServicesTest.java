// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.WebPage;

/// The view of services in `warren web`, with real traffic.
@Tag("root")
@Tag("long")
final class WebServicesTest {
    private static final String WEB = "10.100.0.2";
    private static final String DB = "10.100.0.130";

    @Test
    void clickOnARefusalShowsTheRuleAndTheCause() {
        try (var lan = new Lan()) {
            WarrenNode a = Dist.node(lan, "alpha", 1);
            WarrenNode b = Dist.node(lan, "beta", 2);
            a.init();
            b.join(a);
            a.container("web", WEB);
            a.container("stranger", null);
            b.container("db", DB, "web:80");
            b.machine().sh("ip netns exec db busybox httpd -p 80 -h /run");
            a.await("web is admitted", _ -> connects(a, "web"));
            connects(a, "stranger");
            try (var page = new WebPage(a)) {
                b.machine().start(b.machine().file("/run/ping.log"), "ping", WEB);
                page.run("refused-client");
            }
        }
    }

    private static boolean connects(WarrenNode node, String client) {
        return node.inContainer(client, "curl", "-s", "--noproxy", "*", "-m2", DB).exit() == 0;
    }
}
