// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import warren.control.Finding;
import warren.lab.Capture;
import warren.lab.Docker;
import warren.lab.Fixtures;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Behind real firewalls, Warren works or prints a command that makes it work.
@Tag("root")
@Tag("long")
@Tag("docker")
final class FirewallProductsTest {
    private static final String CA = "10.100.0.2";
    private static final String CB = "10.100.0.3";

    /// Runs Debian's programs in a disposable overlay of their root, with Warren's profiles.
    private static final String INSTALL =
            """
            mkdir -p /run/fw/upper /run/fw/work /run/fw/root /run/fw/bin
            cd /run/fw
            mount -t overlay -o "lowerdir=$0,upperdir=upper,workdir=work" overlay root
            cp -RT "$1" root
            for program in ufw firewalld firewall-cmd dbus-daemon; do
                printf '#!/bin/sh\\nexec chroot /run/fw/root %s "$@"\\n' $program >bin/$program
                chmod +x bin/$program
            done
            cd root
            mkdir -p proc dev run/dbus tmp var/log
            mount -t proc proc proc
            for device in null urandom; do
                [ -e dev/$device ] || touch dev/$device
                mount --bind /dev/$device dev/$device
            done
            for directory in bin sbin lib lib64; do [ -e $directory ] || ln -s usr/$directory .; done
            [ -e var/run ] || ln -s ../run var/run
            printf 'root:x:0:0::/:\\nmessagebus:x:100:100::/:\\n' >etc/passwd
            printf 'root:x:0:\\nmessagebus:x:100:\\n' >etc/group
            for program in iptables ip6tables iptables-restore ip6tables-restore; do
                ln -sf xtables-nft-multi usr/sbin/$program
            done
            cp usr/share/ufw/iptables/*.rules usr/share/ufw/ufw.conf etc/ufw
            """;

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = Dist.node(lan, "a", 1);
    private final WarrenNode b = Dist.node(lan, "b", 2);

    private void install() {
        String root =
                Fixtures.path(
                        "debian-root",
                        "trixie",
                        "ufw",
                        "firewalld",
                        "dash",
                        "coreutils",
                        "grep",
                        "sed");
        String profiles = Path.of("../../packaging/systemd/root").toAbsolutePath().toString();
        a.machine().run("sh", "-ec", INSTALL, root, profiles).orFail();
        a.machine().prependToPath("/run/fw/bin");
    }

    /// Follows the advice of `why` about a port of the host, which must open both IP versions.
    private void openServedPort(String program) {
        a.configure("serve = 9100");
        a.stopAgent("TERM");
        a.startAgent();
        a.machine()
                .start(
                        a.machine().file("/run/server.log"),
                        "python3",
                        "-c",
                        "import socket, time; s = socket.create_server(('', 9100), family=socket.AF_INET6, dualstack_ipv6=True); time.sleep(600)");
        String[] why = {"why", "cb", "a.warren.internal:9100"};
        b.await("why sees the server", _ -> b.warren(why).out().contains("a server listens"));
        JsonNode blocked = b.json(why);
        List<String> commands = blocked.at("/diagnoses/0/remedies").findValuesAsString("command");
        a.machine()
                .sh(
                        commands.stream()
                                .filter(it -> it.startsWith(program))
                                .findFirst()
                                .orElseThrow(() -> new AssertionError(blocked)));
        String report = b.warren(why).orFail().out();
        assertTrue(report.startsWith("cb reaches a:9100") && !report.contains("IPv6"), report);

        drop("input", "meta nfproto ipv6 tcp dport 9100");
        report = b.warren(why).orFail().out();
        assertTrue(report.contains("an IPv6 address, which fails"), report);
        a.machine().sh("nft delete table inet own");
    }

    private void startCluster() {
        a.init();
        b.join(a);
        a.container("ca", CA);
        b.container("cb", CB);
    }

    private Optional<Finding> finding(String code) {
        return a.ask(agent -> agent.status().findings()).stream()
                .filter(it -> it.code().equals(code))
                .findFirst();
    }

    /// Without the redirect in the container, queries cross the host firewall.
    private boolean resolves() {
        a.inContainer("ca", "nft", "flush", "ruleset").orFail();
        return a.inContainer("ca", "timeout", "1", "bash", "-c", "</dev/tcp/169.254.1.1/53").exit()
                == 0;
    }

    /// Returns the command.
    @CanIgnoreReturnValue
    private String applyRemedy(String code, String program) {
        List<Finding> seen = new ArrayList<>();
        a.await(
                code,
                _ -> {
                    b.reaches("cb", CA);
                    resolves();
                    finding(code).filter(it -> it.command() != null).ifPresent(seen::add);
                    return !seen.isEmpty();
                });
        String command = Objects.requireNonNull(seen.getFirst().command());
        assertTrue(command.startsWith(program + " "), command);
        a.machine().sh(command);
        assertWorks();
        return command;
    }

    private void assertWorks() {
        b.awaitPing("cb", CA);
        a.awaitPing("ca", CB);
        a.await("the resolver accepts connections", _ -> resolves());
        a.awaitHealthy();
    }

    @Test
    void ufw() {
        install();
        a.machine().sh("ufw allow Warren; ufw --force enable");
        startCluster();
        assertWorks();
        b.assertWhyPasses("b reaches " + CA, CA);
        openVxlan("ufw");
        openServedPort("ufw");
        a.machine().sh("ufw delete allow Warren; ufw deny 51000:52000/udp");
        // Otherwise conntrack keeps admitting the flow that the profile allowed.
        a.machine()
                .sh(
                        "for v in ip ip6; do ${v}tables -t raw -A PREROUTING"
                                + " -p udp --dport 51820 -j CT --notrack; done");
        applyRemedy("firewall-drops-tunnel", "ufw");
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "off"})
    void dockerAndUfwKeepTheGuaranteesWithAnyFastPathSetting(String setting) {
        install();
        a.machine()
                .write(
                        "/etc/warren/agent.conf",
                        WarrenNode.CONFIGURATION + "fast-path = " + setting + "\n");
        a.machine().sh("ufw allow Warren; ufw allow 4789/udp; ufw --force enable");
        Docker docker = new Docker(a.machine());
        docker.start();
        b.machine().sh("ip link set eth0 mtu 1400");
        startCluster();
        a.container("cz", "10.100.0.4");
        a.container("isolated", "10.100.200.2");
        a.await(
                "the setting applies",
                agent -> agent.fastPath().containers() == (setting.equals("off") ? 0 : 3));
        Capture plaintext = new Capture(lan, "icmp[icmptype] = icmp-echo or udp port 4789");
        assertGuarantees();
        assertEquals(24, plaintext.stop(_ -> true).length, "the capture holds packets");

        List.of(a, b).forEach(node -> node.warren("trust", "10.9.0.0/24").orFail());
        for (WarrenNode node : List.of(a, b)) {
            node.await("it uses VXLAN", agent -> agent.peers().getFirst().path().equals("vxlan"));
        }
        assertGuarantees();
        assertEquals(setting.equals("auto"), a.ask(agent -> agent.fastPath()).active());
    }

    private void assertGuarantees() {
        a.awaitPing("ca", CB);
        a.await(
                "a large ping arrives in fragments",
                _ -> a.inContainer("ca", "ping", "-c1", "-W1", "-s3000", CB).exit() == 0);
        String echoes = "ip netns exec %s nstat -asz IcmpInEchos";
        String before =
                b.machine().sh(echoes.formatted("cb"))
                        + a.machine().sh(echoes.formatted("isolated"));

        a.machine().sh("ip -n ca address replace 10.100.0.4/32 dev eth0");
        a.inContainer("ca", "ping", "-c1", "-W0.3", "-I", "10.100.0.4", CB);
        a.machine().sh("ip -n ca address delete 10.100.0.4/32 dev eth0");
        assertFalse(
                a.reaches("isolated", CB)
                        || a.reaches("ca", "10.100.200.2")
                        || b.reaches("cb", "10.100.200.2"));

        assertEquals(
                before,
                b.machine().sh(echoes.formatted("cb"))
                        + a.machine().sh(echoes.formatted("isolated")));
    }

    @Test
    void ufwWithoutIpv6OrOutgoingTraffic() {
        install();
        a.machine().sh("sed -i s/^IPV6=yes/IPV6=no/ /run/fw/root/etc/default/ufw");
        a.machine().sh("ufw default deny outgoing; ufw allow Warren; ufw allow out Warren");
        a.machine().sh("ufw --force enable");
        startCluster();
        assertWorks();
        b.assertWhyPasses("b reaches " + CA, CA);
    }

    @Test
    void firewalld() {
        install();
        a.machine().sh("dbus-daemon --system --fork; firewalld");
        a.await("firewalld runs", _ -> a.machine().succeeds("firewall-cmd", "--state"));
        a.machine().sh("firewall-cmd --permanent --add-service=warren; firewall-cmd --reload");
        startCluster();
        a.awaitHealthy();
        b.assertWhyPasses("b reaches a", "a");
        openServedPort("firewall-cmd");
        applyRemedy("firewall-drops-forwarding", "firewall-cmd");
        openVxlan("firewall-cmd");
    }

    private void drop(String hook, String match) {
        a.machine()
                .sh(
                        "nft 'table inet own; delete table inet own; table inet own { chain own { type filter hook %s priority 0; %s drop; }; }'"
                                .formatted(hook, match));
    }

    @Test
    void handWrittenRules() {
        startCluster();
        assertWorks();
        drop("forward", "ct state established");
        applyRemedy("firewall-drops-established", "nft");
        drop("input", "tcp dport 53");
        applyRemedy("firewall-drops-dns", "nft");
        drop("input", "udp dport 821");
        applyRemedy("firewall-drops-gossip", "nft");
        a.machine()
                .sh(
                        "nft delete table inet own; for v in ip ip6; do"
                                + " ${v}tables-legacy -A INPUT -p udp --dport 51820 -j DROP; done");
        applyRemedy("firewall-drops-tunnel", "iptables-legacy");
    }

    @Test
    void blockedVxlan() {
        a.machine().sh("iptables -A INPUT -p udp --dport 4789 -j DROP");
        startCluster();
        openVxlan("iptables");
    }

    /// VXLAN is not authenticated, so the remedy must open its port only to the trusted subnet.
    private void openVxlan(String program) {
        List.of(a, b).forEach(node -> node.warren("trust", "10.9.0.0/24").orFail());
        String command = applyRemedy("vxlan-blocked", program);
        assertTrue(command.contains("10.9.0.0/24"), command);
        b.await("it uses VXLAN", agent -> agent.peers().getFirst().path().equals("vxlan"));
        List.of(a, b).forEach(node -> node.warren("trust", "10.9.0.0/24", "--remove").orFail());
    }

    @Test
    void anUnderlayHostInTheOverlayRangeIsNamed() {
        a.init();
        b.machine().sh("ip address add 10.100.77.5/32 dev eth0");
        String code = "overlay-address-on-underlay";
        a.await(
                code,
                _ ->
                        !b.machine().succeeds("ping", "-c1", "-W1", "-I", "10.100.77.5", "10.9.0.1")
                                && finding(code).isPresent());
        assertTrue(finding(code).orElseThrow().cause().contains("from 10.100.77.5 "));
    }
}
