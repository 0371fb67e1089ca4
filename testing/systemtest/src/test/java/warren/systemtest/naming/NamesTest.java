// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.lab.Await;
import warren.lab.Command;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Containers resolve names through glibc, as programs do.
///
///     web 10.100.0.2 ── a 10.9.0.1 ─┐
///     db  10.100.0.3 ── b 10.9.0.2 ─┤
///            outsider 10.9.0.9 ─────┘ has the hosts' resolver
@Tag("root")
@Tag("long")
final class NamesTest {
    @AutoClose private static Lan lan;

    @SuppressWarnings("UnusedVariable") // only to be closed
    @AutoClose
    private static OutsideResolver resolver;

    private static WarrenNode a;
    private static WarrenNode b;

    @BeforeAll
    static void twoNodesWithAContainerEach() throws IOException {
        lan = new Lan();
        a = Dist.node(lan, "a", 1);
        b = Dist.node(lan, "b", 2);
        Machine outsider = lan.gateway("outsider", 9);
        resolver = new OutsideResolver(outsider);
        for (WarrenNode node : new WarrenNode[] {a, b}) {
            node.machine()
                    .sh(
                            """
                            rm /etc/resolv.conf; echo nameserver 10.9.0.9 >/etc/resolv.conf
                            for name in web db; do
                              mkdir -p /etc/netns/$name
                              printf 'nameserver 169.254.1.1\\nsearch warren.internal\\n' \
                                >/etc/netns/$name/resolv.conf
                            done
                            """);
        }
        a.init();
        b.join(a);
        a.container("web", "10.100.0.2");
        b.container("db", "10.100.0.3");
    }

    private static Command.Result lookUp(String name) {
        return b.inContainer("db", "getent", "ahostsv4", name);
    }

    private static void awaitAddress(String name, String address) {
        Await.until(
                "db finds " + name,
                Await.TIMEOUT,
                () -> lookUp(name).out().startsWith(address + " "),
                () -> lookUp(name) + b.machine().sh("ss -lnptu; nft list ruleset") + b.log());
    }

    @Test
    void aContainerOnAnotherNodeIsFoundByItsName() {
        awaitAddress("web.warren.internal", "10.100.0.2");
        awaitAddress("web", "10.100.0.2");
        awaitAddress("a", hostAddress(a));
        String ipv6 =
                b.inContainer("db", "getent", "ahostsv6", "web.warren.internal").orFail().out();
        b.assertReaches("db", ipv6.split(" ", 2)[0]);
        assertEquals("web.warren.internal", name("10.100.0.2"));
        assertNotEquals(0, lookUp("nobody.warren.internal").exit());
    }

    /// The node's own overlay address.
    private static String hostAddress(WarrenNode node) {
        return node.machine()
                .sh("ip -4 -o addr show dev wg0")
                .replaceFirst("(?s).* inet ([0-9.]+)/.*", "$1");
    }

    private static String name(String address) {
        String line = b.inContainer("db", "getent", "hosts", address).orFail().out();
        return line.strip().replaceFirst(".* ", "");
    }

    /// Podman also lists the host's resolver, and musl uses whichever answers first.
    @Test
    void hostResolverReturnsSameAnswer() {
        b.machine().sh("cp /etc/resolv.conf /etc/netns/db/resolv.conf");
        awaitAddress("web.warren.internal", "10.100.0.2");
        b.machine()
                .sh(
                        "printf 'nameserver 169.254.1.1\\nsearch warren.internal\\n'"
                                + " >/etc/netns/db/resolv.conf");
    }

    @Test
    void detachingRemovesName() {
        a.container("late", "10.100.0.9");
        awaitAddress("late", "10.100.0.9");
        a.warren("detach", "late").orFail();
        Await.until("db finds late no more", () -> lookUp("late.warren.internal").exit() != 0);
    }

    @Test
    void aContainerThatDisablesIpv6LosesItsAaaaRecord() {
        Supplier<String> aaaa =
                () ->
                        b.inContainer("db", "dig", "+short", "AAAA", "legacy.warren.internal")
                                .orFail()
                                .out();
        a.container("legacy", "10.100.0.10");
        Await.until("it has an AAAA record", () -> aaaa.get().startsWith("fd"));
        a.inContainer("legacy", "sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1").orFail();
        Await.until("it has none", Duration.ofMinutes(3), () -> aaaa.get().isEmpty(), aaaa);
        awaitAddress("legacy", "10.100.0.10");
    }

    @Test
    void otherNamesGoToTheHostResolver() {
        awaitAddress("example.com", OutsideResolver.ANSWER);
    }

    @Test
    void externalNamesResolveWhileTheAgentIsStopped() {
        awaitAddress("web", "10.100.0.2");
        b.stopAgent("TERM");
        try {
            assertTrue(lookUp("example.com").out().startsWith(OutsideResolver.ANSWER));
        } finally {
            b.startAgent();
        }
        awaitAddress("web", "10.100.0.2");
    }

    @Test
    void programsOnTheHostResolveContainerNames() {
        awaitAddress("web", "10.100.0.2");
        assertTrue(
                b.machine()
                        .sh("busybox nslookup -type=a example.com 127.0.0.1:61053 || true")
                        .contains("REFUSED"));
        for (String server : List.of("127.0.0.1:61053", "169.254.1.1")) {
            assertTrue(
                    b.machine()
                            .sh("busybox nslookup -type=a web.warren.internal " + server)
                            .contains("10.100.0.2"));
        }
    }

    @Test
    void doctorQueriesFromInsideTheContainers() {
        assertTrue(b.warren("doctor").out().contains("every container resolves its own name"));
        b.inContainer(
                        "db",
                        "nft",
                        "table ip own { chain inbound { type filter hook input priority 0; tcp flags == syn reject with tcp reset; }; }")
                .orFail();
        Command.Result blocked = b.warren("doctor");
        b.inContainer("db", "nft", "delete table ip own").orFail();
        assertEquals(1, blocked.exit());
        assertTrue(
                blocked.out().contains("container db cannot resolve db.warren.internal over TCP"),
                blocked.out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    udp dport 53 | nft flush ruleset; getent hosts db | port 53 to 169.254.1.1
                    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } | ip -6 neigh flush all; ping -c1 fe80::1%eth0 | allow ICMPv6
                    """)
    void aFirewallBlockingDnsIsNamed(String dropped, String question, String advice) {
        a.machine()
                .sh(
                        "nft add table inet other; nft 'add chain inet other inbound"
                                + " { type filter hook input priority 5; }';"
                                + " nft 'add rule inet other inbound "
                                + dropped
                                + " drop'");
        a.await(
                "it names what to do",
                agent ->
                        a.inContainer("web", "timeout", "1", "bash", "-c", question).exit() != 0
                                && agent.status().problems().toString().contains(advice));
        a.machine().sh("nft delete table inet other");
    }
}
