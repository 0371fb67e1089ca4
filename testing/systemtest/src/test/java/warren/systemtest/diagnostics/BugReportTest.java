// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;

/// `warren bugreport` on a node that holds every kind of secret.
@Tag("root")
@Tag("docker")
@Scenario
final class BugReportTest {
    private static final String PASSWORD = "hunter2hunter2";
    private static final String SHARED = "sharedvalue";

    /// The machine has no systemd. A real journal has the agent's log, and what others wrote there.
    private static final String JOURNALCTL = "#!/bin/sh\ncat /run/agent.log /run/other.log\n";

    private static final List<String> SECRETS =
            new ArrayList<>(List.of(PASSWORD, SHARED, "sharedlabel", "SHAREDVARIABLE"));

    @AutoClose private static Lan lan;
    private static WarrenNode node;
    private static Machine machine;

    @BeforeAll
    static void createSecrets() throws IOException {
        lan = new Lan();
        node = Dist.node(lan, "a", 1);
        machine = node.machine();
        machine.export("HTTPS_PROXY", "http://me:" + PASSWORD + "@10.9.0.9:3128");
        node.configure(
                "# the old password was " + PASSWORD,
                "proxy = http://me:" + PASSWORD + "@10.9.0.9:3128",
                "discovery = warren",
                "websocket = 443");
        Docker docker = new Docker(machine);
        docker.start();
        node.init();
        node.warren("docker", "enable").orFail();
        docker.run(
                "shop",
                List.of(
                        "--network=warren",
                        "--label=warren.share=sharedlabel,SHAREDVARIABLE",
                        "--label=sharedlabel.auth=" + SHARED,
                        "--env=SHAREDVARIABLE=" + SHARED),
                "sleep",
                "1d");
        Await.until(
                "the label is shared",
                () -> node.warren("containers").out().contains("sharedlabel"));

        String device = node.warren("device", "add", "phone").orFail().out();
        SECRETS.addAll(Manual.find("Key = (\\S+)", device));
        SECRETS.add(node.warren("token").orFail().out().strip());
        SECRETS.add(node.invitation().strip());
        SECRETS.add(machine.sh("wg show wg0 private-key").strip());
        machine.write("/run/other.log", String.join("\n", SECRETS.subList(4, SECRETS.size())));
        machine.write("/run/warren/crash.log", PASSWORD);
        addStoredKeys();
        machine.sh("mkdir /run/mocks");
        machine.write("/run/mocks/journalctl", JOURNALCTL);
        machine.sh("chmod +x /run/mocks/journalctl");
        machine.prependToPath("/run/mocks");
    }

    /// Every 18 bytes of the files with keys, as text, hex and base64. That needs no knowledge of
    /// their formats. They also hold public IDs, which are shorter.
    private static void addStoredKeys() throws IOException {
        for (String name : List.of("identity", "wireguard.key", "secrets", "websocket.pem")) {
            byte[] bytes = Files.readAllBytes(machine.file("/var/lib/warren/" + name));
            for (int start = 0; start + 18 <= bytes.length; start++) {
                byte[] part = Arrays.copyOfRange(bytes, start, start + 18);
                SECRETS.add(new String(part, UTF_8));
                SECRETS.add(HexFormat.of().formatHex(part));
                SECRETS.add(Base64.getEncoder().encodeToString(part));
            }
        }
    }

    private static void assertReport(String report, String... expected) {
        for (String text : expected) {
            assertTrue(report.contains(text), () -> "lacks " + text + ":\n" + report);
        }
        for (String secret : SECRETS) {
            assertFalse(report.contains(secret), () -> "contains " + secret + ":\n" + report);
        }
    }

    @Test
    @Order(1)
    void describesARunningNodeInAPrivateFile() {
        String file = machine.sh("cd /run && '" + Dist.launcher() + "' bugreport").strip();

        assertEquals("600\n", machine.sh("stat -c %a " + file));
        String version =
                node.warren("version").orFail().out().strip().substring("warren ".length());
        assertReport(
                machine.sh("cat " + file),
                "===== agent =====\n" + version,
                "discovery=[warren]",
                "===== warren doctor =====",
                "\"shop\"",
                "phone",
                "proto 119",
                "net.ipv4.conf.all.forwarding = 1",
                "table inet warren",
                "agent ready",
                "===== /run/warren/tunnel.log =====");
        assertTrue(
                version.contains(
                        "(commit " + node.json("status").path("commit").asString("unknown")));
    }

    /// The password was wrapped onto a line of its own, which the agent's error message quotes.
    @Test
    @Order(2)
    @Tag("long")
    void describesANodeWhoseAgentCannotStart() {
        node.stopAgent("TERM");
        node.configure("proxy = http://me:", PASSWORD + "@10.9.0.9:3128");
        node.launchAgent();
        Await.until("the agent exits", () -> !node.agent().isAlive());
        assertTrue(node.log().contains("invalid settings"), node.log());

        assertReport(
                node.warren("bugreport", "-").orFail().out(),
                "the agent is not running and cannot start",
                "invalid settings: line 3 line 4 (hidden)",
                "proto 119",
                "table inet warren");
    }
}
