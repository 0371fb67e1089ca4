// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.DeviceRequest;
import warren.lab.Footprint;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.WebPage;

/// `warren web` on a real cluster. The browser's assertions are in `src/test/js`.
@Tag("root")
final class WebTest {
    @AutoClose private static Lan lan;
    private static WarrenNode a;
    private static WarrenNode b;
    private static WebPage page;

    @BeforeAll
    static void twoNodes() {
        lan = new Lan();
        a = Dist.node(lan, "alpha", 1);
        b = Dist.node(lan, "beta", 2);
        a.init();
        b.join(a);
        b.container("db", "10.100.0.3");
        a.ask(agent -> agent.addDevice(new DeviceRequest("phone", null, null, null, false, null)));
        page = new WebPage(a);
    }

    @Test
    @Tag("long")
    void killedNodeTurnsRedAndAClickShowsTheCause() {
        page.run("killed-node", pid(Footprint.Role.AGENT), pid(Footprint.Role.TUNNEL));
    }

    private static String pid(Footprint.Role role) {
        return String.valueOf(Footprint.find(b.machine(), role).orElseThrow());
    }

    @Test
    @Tag("long")
    void handlesAThousandMembersWithHostileNames() {
        page.run("mock-cluster");
    }

    @Test
    @Tag("long")
    void drawsServicesAndTheirConnections() {
        page.run("mock-services");
    }

    @Test
    void requiresTheKey() {
        String wrong = page.url().replaceFirst("[0-9a-f]{32}", "0".repeat(32));
        for (String path : List.of("", "main.js", "api/peers")) {
            assertEquals("200", status(page.url() + path));
            assertEquals("403", status(wrong + path));
            assertEquals("403", status(wrong.replaceFirst("0{32}/", "") + path));
        }
    }

    @Test
    void forbidsForeignContent() {
        String headers = status(page.url(), "--dump-header", "-");
        assertTrue(
                headers.matches("(?si).*\ncontent-security-policy: default-src 'none'.*"), headers);
    }

    @Test
    void requiresALoopbackHost() {
        assertEquals("200", status(page.url(), "-H", "Host: localhost:8000"));
        for (String host :
                List.of("", "example.test", "localhost.example.test", "127.0.0.1.test:80")) {
            assertEquals("403", status(page.url(), "-H", "Host:" + host), host);
        }
        assertEquals("000", status(page.url().replace("127.0.0.1", "10.9.0.1")));
    }

    @Test
    void servesNothingElse() {
        assertEquals("405", status(page.url() + "api/peers", "-X", "POST"));
        assertEquals("400", status(page.url() + "api/why"));
        for (String path : List.of("api/token", "v1/token", "WebServer.class", "../web/main.js")) {
            assertEquals("404", status(page.url() + path), path);
        }
    }

    private static String status(String... arguments) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "curl -s --noproxy * --path-as-is -o /dev/null -w %{http_code}"
                                        .split(" ")));
        line.addAll(List.of(arguments));
        return a.machine().run(line.toArray(String[]::new)).out();
    }
}
