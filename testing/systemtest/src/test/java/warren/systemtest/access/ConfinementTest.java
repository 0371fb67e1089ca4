// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.Office;
import warren.lab.Scenario;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Manual;
import warren.systemtest.UdpSockets;

/// The privileges of the processes that the agent starts, without systemd. Both nodes run from a
/// directory that only root can enter. All steps use one cluster, in order.
///
///     blocked ─ office with only HTTPS ─ entry, which is also a relay and a gateway
@Tag("root")
@Scenario
final class ConfinementTest {
    private static final String AT_ENTRY = "10.100.0.2";

    @AutoClose private static Lan internet;
    @AutoClose private static Office office;
    private static WarrenNode entry;
    private static WarrenNode blocked;

    @BeforeAll
    static void createNodes() {
        internet = new Lan();
        office = Office.on(internet, 1);
        office.allowOnlyHttps();
        entry = inPrivateDirectory(internet.machine("entry", 1));
        blocked = inPrivateDirectory(office.machine("blocked", 2));
    }

    /// Hides the distribution from other users without moving it, which would cost its AOT caches.
    private static WarrenNode inPrivateDirectory(Machine machine) {
        machine.export("dist", Path.of(Dist.launcher()).getParent().getParent().toString());
        machine.sh(
                """
                mkdir /run/dist && mount --bind "$dist" /run/dist
                mount -t tmpfs -o mode=0700 private "${dist%/*}"
                mkdir "$dist" && mount --move /run/dist "$dist"
                """);
        return new WarrenNode(machine, Dist.launcher());
    }

    private static void assertConfined() {
        String script = Manual.ROOT.resolve("testing/systemtest/check-confinement").toString();
        assertEquals(4, entry.machine().run(script).orFail().out().lines().count());
    }

    private static List<String> privileges(WarrenNode node) {
        return node.ask(AgentCalls::doctor).steps().stream()
                .filter(it -> it.about().equals("privileges"))
                .map(it -> it.text())
                .toList();
    }

    @Test
    @Order(1)
    void processesWithoutPrivilegesCarryTraffic() {
        entry.machine().export("WARREN_TOKEN", "a-credential");
        entry.machine().export("CLOUD_PASSWORD", "a-credential");
        entry.machine().export("WARREN_QUEUES", "2");
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);
        blocked.joinByInvitation(entry);
        entry.warren("device", "add", "laptop").orFail();
        entry.container("c", AT_ENTRY);
        blocked.container("c", null);
        blocked.awaitPing("c", AT_ENTRY);
        entry.await(
                "the relay is ready",
                _ -> Files.exists(entry.machine().file("/run/warren/relay/build")));

        assertConfined();
        assertTrue(entry.machine().sh("wg show wg0").contains("latest handshake"));
        assertTrue(
                entry.machine().sh("ip -details link show wg0").contains(" user root"),
                "other users cannot attach a queue");
        String holders =
                "for pid in $(pgrep -x java); do grep -l a-credential /proc/$pid/environ || true; done";
        assertEquals(
                1,
                entry.machine().sh(holders).lines().count(),
                "only the agent has the credentials");
    }

    /// New sockets would get small buffers.
    @Test
    @Order(2)
    void theTunnelKeepsItsSocketsWhileItsInterfaceIsDown() {
        String before = UdpSockets.inodes(entry, 51820);
        entry.machine().sh("ip link set wg0 down"); // the agent sets it up again
        blocked.awaitPing("c", AT_ENTRY);
        assertEquals(before, UdpSockets.inodes(entry, 51820));
    }

    @Test
    @Order(3)
    @Tag("long")
    void theTimestampFileFollowsAKeyRotation() {
        String expected =
                "echo handshake-$(wg show wg0 public-key | base64 -d | sha256sum | cut -c -16)";
        String actual = "cd /var/lib/warren; echo handshake-*";
        String before = blocked.machine().sh(expected);
        assertEquals(before, blocked.machine().sh(actual));

        blocked.warren("key", "rotate").orFail();

        blocked.await("the file is renamed", _ -> !blocked.machine().sh(actual).equals(before));
        assertEquals(blocked.machine().sh(expected), blocked.machine().sh(actual));
        blocked.awaitPing("c", AT_ENTRY);
    }

    @Test
    @Order(4)
    @Tag("long")
    void aNewProcessBindsAChangedPortBelow1024() {
        blocked.configure("port = 443");
        blocked.upgrade(Dist.launcher());

        blocked.await("the port is bound", _ -> !UdpSockets.inodes(blocked, 443).isEmpty());
        blocked.awaitPing("c", AT_ENTRY);
        blocked.awaitHealthy();
        assertFalse(blocked.machine().succeeds("pgrep", "-u", "0", "-f", "WireguardMain"));
        assertEquals(List.of(), privileges(blocked));
    }

    @Test
    @Order(5)
    @Tag("long")
    void theLastReleaseReplacesThemAndViceVersa() {
        String old = Fixtures.path("old-release", Fixtures.LAST_RELEASE);
        replaceAll(old);
        replaceAll(Dist.launcher());
        assertConfined();
    }

    private static void replaceAll(String launcher) {
        entry.upgrade(launcher);
        String build = launcher.replaceFirst("bin/warren$", "build");
        String current = "cd /run/warren; cat *.build */build | grep -Ff '" + build + "' | wc -l";
        entry.await("all four are replaced", _ -> entry.machine().sh(current).equals("4\n"));
        blocked.awaitPing("c", AT_ENTRY);
        entry.awaitHealthy();
    }

    private static String wrapped(String prefix, Machine machine, String launcher) {
        machine.write(
                "/run/limited", "#!/bin/sh\nexec %s '%s' \"$@\"\n".formatted(prefix, launcher));
        machine.sh("chmod +x /run/limited");
        return "/run/limited";
    }

    @Test
    @Order(6)
    @Tag("long")
    void doctorNamesTheProcessesThatCannotGiveUpRoot() {
        restartAll(wrapped("setpriv --bounding-set -setuid", blocked.machine(), Dist.launcher()));
        assertLinesMatch(
                List.of(
                        "the tunnel process keeps root's privileges.*CAP_SETUID.*",
                        "the websocket process keeps root's privileges.*"),
                privileges(blocked));

        // Root is exempt from this limit, but the processes' users are not.
        restartAll(
                wrapped(
                        "prlimit --nproc=10:5000 setpriv --bounding-set -sys_resource",
                        blocked.machine(),
                        Dist.launcher()));
        assertEquals(List.of(), privileges(blocked), "the notes of exited processes do not count");
    }

    private static void restartAll(String launcher) {
        blocked.stopAgent("TERM");
        blocked.machine().sh("pkill -x java; while ss -Hulnp | grep -q java; do sleep 0.05; done");
        blocked.upgrade(launcher);
        blocked.awaitPing("c", AT_ENTRY);
    }

    @Test
    @Order(7)
    @Tag("long")
    void aCertificateThatOnlyRootCanReadIsServedAndRenewed() {
        issueCertificate("first");
        entry.configure("websocket = 443", "websocket-certificate = /etc/warren/tls.pem");
        entry.upgrade(Dist.launcher());
        awaitCertificate("first");
        String process = entry.machine().sh("pgrep -f 'Main websocke[t]'");

        issueCertificate("renewed");

        awaitCertificate("renewed");
        assertEquals(process, entry.machine().sh("pgrep -f 'Main websocke[t]'"));
    }

    private static void issueCertificate(String name) {
        entry.machine()
                .sh(
                        """
                umask 077; cd /etc/warren
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=%s -keyout key -out certificate
                cat certificate key >next; mv next tls.pem
                """
                                .formatted(name));
    }

    private static void awaitCertificate(String name) {
        String served = "openssl s_client -connect 127.0.0.1:443 | grep 'subject=.*" + name + "'";
        entry.await("it serves " + name, _ -> entry.machine().succeeds("sh", "-c", served));
    }

    @Test
    @Order(8)
    @Tag("long")
    void aRootOnlyHostsFileKeepsTheWebSocketProcessRoot() {
        blocked.machine().sh("rm /etc/hosts; install -m 600 /dev/null /etc/hosts");
        restartAll(Dist.launcher());
        assertLinesMatch(
                List.of("the websocket process runs as root.*/etc/hosts.*`kill [0-9]+`"),
                privileges(blocked));
        blocked.machine().sh("chmod 644 /etc/hosts");
    }

    /// The agent's own test of the entry point passes, because the agent is root.
    @Test
    @Order(9)
    @Tag("long")
    void statusNamesAFailureThatAffectsOnlyUsersOtherThanRoot() {
        blocked.machine()
                .sh(
                        """
                nft 'table inet owner { chain outbound { type filter hook output priority 0; tcp dport 443 meta skuid != 0 reject with tcp reset; }; }'
                pkill -f 'Main websocke[t]'
                """);
        blocked.awaitProblem("the WebSocket process, which is not root, cannot");

        blocked.machine().sh("nft delete table inet owner");
        blocked.awaitPing("c", AT_ENTRY);
        blocked.awaitHealthy();
    }

    @Test
    @Order(10)
    void teardownRemovesTheSocketsThatTheTunnelsCannot() {
        entry.stopAgent("TERM");
        entry.machine()
                .sh(
                        "pkill -f 'WireguardMain.*wrde[v]'; while ip link show wrde'v'; do sleep 0.05; done");

        entry.warren("teardown").orFail();

        assertEquals("", entry.machine().sh("ls -A /run/wireguard"));
        Await.until("all processes exit", () -> entry.machine().sh("ss -Huln").isBlank());
    }
}
