// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.machine.firewall.Rulesets.Use;
import warren.agent.machine.process.Tool;
import warren.lab.DebianNft;
import warren.lab.Lan;
import warren.lab.Machine;
import warren.linux.netfilter.Nftables;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;

/// Every variant of the ruleset, with the real `nft` of each Debian release.
@Tag("root")
@Tag("long")
class NftVersionsTest {
    @ParameterizedTest
    @EnumSource
    void loadsEveryVariant(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        assertEquals(Set.of(), NftFeature.findMissing(nft));
                        for (Set<Use> used : Rulesets.subsets(Use.values())) {
                            assertDoesNotThrow(
                                    () -> nft.load(Rulesets.with(used).text(Set.of())),
                                    "with " + used);
                        }
                        nft.load(
                                Rulesets.withTunnel("wg0")
                                        .content(
                                                Set.of(),
                                                new HostFilters(false, false, Set.of()),
                                                Map.of())
                                        .replacement());
                        Set<String> loaded = new HashSet<>();
                        for (Set<NftFeature> missing : Rulesets.subsets(NftFeature.values())) {
                            String text = Rulesets.FULL.text(missing);
                            if (loaded.add(text)) {
                                assertDoesNotThrow(() -> nft.load(text), "without " + missing);
                            }
                        }
                        return true;
                    });
        }
    }

    /// An administrator may save the ruleset while the sets of refusals have elements.
    @ParameterizedTest
    @EnumSource
    void restoresARulesetThatHasRefusals(DebianNft version) {
        try (Machine node = new Machine("node")) {
            node.runWithInput(Rulesets.FULL.text(Set.of()), version.program(), "-f", "-").orFail();
            node.sh(
                    "ip link set lo up; %s 'insert rule inet warren wr_prerouting %s'"
                            .formatted(version.program(), RefusalRules.RECORD));
            node.run("bash", "-c", "echo >/dev/udp/127.0.0.1/9");
            String saved = node.run(version.program(), "list", "ruleset").orFail().out();
            assertTrue(saved.contains("127.0.0.1 . 127.0.0.1 . udp . 9"), saved);

            node.runWithInput("flush ruleset\n" + saved, version.program(), "-f", "-").orFail();
        }
    }

    @ParameterizedTest
    @EnumSource
    void loadsTheContainerDnsRules(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        try (var container = Namespaces.createUnnamed()) {
            for (ContainerDnsRules rules :
                    List.of(
                            ContainerDnsRules.DOCKER,
                            ContainerDnsRules.forDocker(Set.of("db", "shop-database-1", "s3.test")),
                            ContainerDnsRules.forHostServers(
                                    List.of(IpAddress.parse("192.0.2.53"))))) {
                assertDoesNotThrow(() -> nft.loadIn(container, rules.script(true, true)));
                assertDoesNotThrow(() -> nft.loadIn(container, rules.script(false, false)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void loadsTheRulesOfStableAddresses(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        List<IpAddress> replicas =
                List.of(IpAddress.parse("10.100.1.2"), IpAddress.parse("10.100.2.2"));
        try (var container = Namespaces.createUnnamed()) {
            for (int count = 0; count <= replicas.size(); count++) {
                var translation =
                        new StableRules.Translation(
                                IpAddress.parse("247.0.0.1"),
                                IpAddress.parse("10.100.0.2"),
                                replicas.subList(0, count));
                var rules = new StableRules(List.of(translation));
                nft.loadIn(container, rules.script(true));
                try (Nftables nftables = container.run(Nftables::open)) {
                    rules.setReplicas(nftables);
                }
                nft.loadIn(container, rules.script(false));
                String listed =
                        container.run(() -> Tool.run("", version.program(), "list", "ruleset"));
                assertEquals(
                        count, listed.split("ip daddr 247.0.0.1 .*dnat", -1).length - 1, listed);
                assertEquals(1, listed.split("snat", -1).length - 1, listed);
            }
        }
    }

    /// Sends VXLAN from 2000 addresses, of which the even ones are nodes. Only a node's packet with
    /// its own inner source gets past the table to the closed port.
    @ParameterizedTest
    @EnumSource
    void distinguishesAThousandVxlanSenders(DebianNft version) {
        var senders =
                IntStream.range(1, 1001)
                        .map(i -> 2 * i)
                        .mapToObj(i -> i / 256 + "." + i % 256)
                        .map(end -> Rulesets.sender("10.8." + end, "10.100." + end + "/31"))
                        .toList();
        String send =
                """
    for $i (1 .. 2000) {
        socket(S, AF_INET, SOCK_DGRAM, 17);
        bind(S, sockaddr_in(700, pack("N", 0x0a080000 + $i))) or die $!;
        for $inner ($i | 1, $i + 2) {
            send(S, pack("N2 x12 n x12 N2", 8 << 24, 7 << 8, 0x800, 0x0a640000 + $inner, 0),
                0, sockaddr_in(4789, inet_aton("10.9.0.1"))) or die $!;
        }
    }
    """;
        try (Lan lan = new Lan()) {
            Machine node = lan.machine("node", 1);
            Machine peers = lan.machine("peers", 2);
            node.runWithInput(
                            Rulesets.withSenders(senders).text(Set.of()),
                            version.program(),
                            "-f",
                            "-")
                    .orFail();
            node.sh("ip route add 10.8.0.0/16 via 10.9.0.2");
            peers.sh("ip route add local 10.8.0.0/16 dev lo; ping -c1 10.9.0.1");
            peers.run("perl", "-MSocket", "-e", send).orFail();
            peers.sh("ping -c1 10.9.0.1");
            assertEquals("1000", node.sh("nstat -asz UdpNoPorts | awk '/Udp/ {print $2}'").strip());
        }
    }

    /// The image of a VPN or firewall container may have an older `nft` than its host.
    @ParameterizedTest
    @EnumSource
    void everyVersionListsTheTablesInsideAContainerOf(DebianNft version) throws IOException {
        IpAddress address = IpAddress.parse("10.100.0.2");
        var stable = new StableRules.Translation(IpAddress.parse("247.0.0.1"), address, List.of());
        try (var here = Namespaces.createUnnamed()) {
            new Nft(version.program())
                    .loadIn(
                            here,
                            ContainerDnsRules.DOCKER.script(true, true)
                                    + new StableRules(List.of(stable)).script(true));
            for (DebianNft other : DebianNft.values()) {
                String reader = other.program();
                String listed = here.run(() -> Tool.run("", reader, "list", "ruleset"));
                assertTrue(listed.contains("set wr_down") && listed.contains("warren_vip"), listed);
            }
        }
    }

    /// A container on the host's network may bring its own `nft`.
    @ParameterizedTest
    @EnumSource
    void everyVersionListsAndReplacesTheTableOf(DebianNft version) throws IOException {
        Nft writer = new Nft(version.program());
        for (DebianNft other : DebianNft.values()) {
            String reader = other.program();
            try (var here = Namespaces.createUnnamed()) {
                String listed =
                        here.run(
                                () -> {
                                    writer.load(Rulesets.withTunnel("wg0").text(Set.of()));
                                    String text = Tool.run("", reader, "list", "ruleset");
                                    new Nft(reader).load(Rulesets.FULL.text(Set.of()));
                                    return text;
                                });
                assertTrue(listed.contains("chain wr_source_nat"), other + "\n" + listed);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUpdateGivesTheSameTableAsALoad(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        try (var updated = Namespaces.createUnnamed();
                var loaded = Namespaces.createUnnamed()) {
            TableContent before =
                    Rulesets.random(random).content(Set.of(), HostFilters.BOTH, Map.of());
            nft.loadIn(updated, before.replacement());
            for (int step = 0; step < 25; step++) {
                TableContent next =
                        Rulesets.random(random)
                                .content(Set.of(), HostFilters.BOTH, Map.of())
                                .following(before);
                nft.loadIn(updated, next.changesFrom(before));
                nft.loadIn(loaded, next.replacement());
                assertEquals(
                        loaded.run(NftVersionsTest::objects),
                        updated.run(NftVersionsTest::objects),
                        "step " + step + " of seed " + seed);
                before = next;
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void addingTheMarksLaterGivesTheSameTable(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        TableContent content = Rulesets.FULL.content(Set.of(), HostFilters.BOTH, Map.of());
        TableContent checks = FailClosedRules.withoutMarks(content);
        try (var updated = Namespaces.createUnnamed();
                var loaded = Namespaces.createUnnamed()) {
            nft.loadIn(updated, checks.replacement());
            nft.loadIn(updated, content.changesFrom(checks));
            nft.loadIn(loaded, content.replacement());
            assertEquals(
                    loaded.run(NftVersionsTest::objects), updated.run(NftVersionsTest::objects));
        }
    }

    /// The text of each counter, set and chain, with the elements of sets in a fixed order.
    private static Set<String> objects() throws IOException {
        return Stream.of(
                        Tool.run("", "nft", "list", "table", "inet", "warren")
                                .split("(?m)^\t(?=\\w)"))
                .map(
                        it ->
                                Stream.of(
                                                it.split(
                                                        it.startsWith("set")
                                                                ? "\\s*[,{}]\\s*"
                                                                : "\n\t}"))
                                        .map(String::strip)
                                        .filter(part -> !part.matches("}?"))
                                        .sorted()
                                        .toList()
                                        .toString())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
