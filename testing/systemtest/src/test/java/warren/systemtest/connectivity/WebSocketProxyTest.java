// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.Explanation;
import warren.control.WhyRequest;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Office;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Paths;
import warren.systemtest.WebProxies;

/// A node without UDP joins through each kind of proxy.
@Tag("root")
@Tag("long")
final class WebSocketProxyTest {
    private static final String PROXY = "10.1.0.1:3128";

    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Office office = Office.on(internet, 1);
    private final WarrenNode entry = Dist.node(internet, "entry", 1);
    private final WarrenNode blocked =
            new WarrenNode(office.machine("blocked", 2), Dist.launcher());

    private Command.Result join() {
        return blocked.warrenReading(entry.invitation(), "join", "-", "--name", "blocked");
    }

    private void assertRefused(String words) {
        Command.Result result = join();
        assertEquals(1, result.exit(), result::toString);
        assertTrue(result.err().contains(words), result::toString);
        assertFalse(result.err().contains("s3cret"), result::toString);
    }

    private void assertJoins() {
        join().orFail();
        entry.container("c", "10.100.0.2");
        blocked.container("c", "10.100.0.3");
        blocked.awaitPing("c", "10.100.0.2");
        blocked.inContainer("c", "ping", "-c1", "-w60", "-s50000", "10.100.0.2").orFail();
        Paths.await(blocked, "entry", "websocket");
        blocked.awaitHealthy();
    }

    private void restart(String... settings) {
        blocked.stopAgent("TERM");
        blocked.configure(settings);
        blocked.startAgent();
    }

    @Test
    void throughAnAuthenticatingProxy() {
        office.allowNothing();
        WebProxies.authenticatingSquid(office.router());
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);

        blocked.machine().export("HTTPS_PROXY", "http://" + PROXY);
        blocked.startAgent();
        assertRefused("the proxy " + PROXY + ": requires a user name and password");
        restart("proxy = http://alice:s3cret-wrong@" + PROXY);
        assertRefused("rejected the user name and password");
        restart("proxy = http://alice:" + WebProxies.PASSWORD + "@" + PROXY);
        assertJoins();
        String visible =
                blocked.machine()
                        .sh(
                                "cat /run/agent.log /run/warren/websocket/log /proc/[0-9]*/cmdline || true");
        assertFalse(visible.contains("s3cret"), visible);

        blocked.machine().reboot();
        blocked.configure("proxy = http://alice:s3cret-expired@" + PROXY);
        blocked.startAgent();
        blocked.awaitProblem("the proxy " + PROXY + ": rejected the user name and password");
        Explanation why = blocked.ask(agent -> agent.why(new WhyRequest(null, "entry")));
        assertTrue(why.verdict().contains("rejected the user name and password"), why::toString);
    }

    @Test
    void underTlsInspection() {
        office.allowNothing();
        WebProxies.inspectingSquid(office.router());
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);

        blocked.machine().export("HTTPS_PROXY", "http://" + PROXY);
        blocked.startAgent();
        assertRefused("untrusted certificate issued by CN=Example");
        WebProxies.trust(blocked.machine(), office.router());
        assertJoins();
    }

    @Test
    void throughAReverseProxy() throws IOException {
        office.allowOnlyHttps();
        WebProxies.nginx(entry.machine(), "10.9.0.1");
        entry.configure("websocket = 127.0.0.1:8080", "websocket-url = wss://10.9.0.1/warren");
        entry.initEntryPoint(8080);

        WebProxies.trust(blocked.machine(), entry.machine());
        blocked.startAgent();
        assertJoins();

        WebProxies.trust(entry.machine(), entry.machine());
        String healthy = entry.warren("doctor").orFail().out();
        assertTrue(healthy.contains("can connect to wss://10.9.0.1/warren"), healthy);

        entry.stopAgent("TERM");
        entry.configure("websocket = 127.0.0.1:8080", "websocket-url = wss://10.9.0.1/no-upgrade");
        entry.startAgent();
        entry.awaitHealthy();
        Command.Result doctor = entry.warren("doctor");
        assertEquals(1, doctor.exit(), doctor::toString);
        assertTrue(doctor.out().contains("Upgrade and Connection headers"), doctor::toString);
    }
}
