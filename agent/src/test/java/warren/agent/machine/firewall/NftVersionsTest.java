// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
                                        .text(Set.of(), new HostFilters(false, false), Map.of()));
                        for (Set<NftFeature> missing : Rulesets.subsets(NftFeature.values())) {
                            assertDoesNotThrow(
                                    () -> nft.load(Rulesets.FULL.text(missing)),
                                    "without " + missing);
                        }
                        return true;
                    });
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
                assertDoesNotThrow(() -> nft.loadIn(container, rules.script(true)));
                assertDoesNotThrow(() -> nft.loadIn(container, rules.script(false)));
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
                assertDoesNotThrow(
                        () ->
                                nft.loadIn(
                                        container, new StableRules(List.of(translation)).script()));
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
    void anUpdateGivesTheSameElementsAsALoad(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        NftRuleset loaded = Rulesets.FULL;
                        for (int count : new int[] {1, 40, 41}) {
                            NftRuleset next = Rulesets.withContainers(count);
                            nft.load(loaded.text(Set.of()));
                            nft.load(next.updateFrom(loaded));
                            List<Set<ByteBuffer>> updated = elements();
                            nft.load(next.text(Set.of()));
                            assertEquals(elements(), updated, count + " containers");
                            loaded = next;
                        }
                        return true;
                    });
        }
    }

    @ParameterizedTest
    @EnumSource
    void anUpdateClosesAndOpensPendingContainersAsALoadDoes(DebianNft version) throws IOException {
        Nft nft = new Nft(version.program());
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        NftRuleset loaded = Rulesets.withPending(0);
                        for (int count : new int[] {2, 1, 0}) {
                            NftRuleset next = Rulesets.withPending(count);
                            nft.load(loaded.text(Set.of()));
                            nft.load(next.updateFrom(loaded));
                            String updated = pendingChain(version);
                            nft.load(next.text(Set.of()));
                            assertEquals(pendingChain(version), updated);
                            assertEquals(count, updated.split("goto wr_closed", -1).length - 1);
                            loaded = next;
                        }
                        return true;
                    });
        }
    }

    private static String pendingChain(DebianNft version) throws IOException {
        return Tool.run("", version.program(), "list", "chain", "inet", "warren", "wr_pending");
    }

    private static List<Set<ByteBuffer>> elements() throws IOException {
        List<Set<ByteBuffer>> all = new ArrayList<>();
        try (Nftables nftables = Nftables.open()) {
            for (String set : List.of("wr_links", "wr_inside", "wr_pins4", "wr_pins6")) {
                all.add(
                        nftables.keys(NftRuleset.TABLE, set).stream()
                                .map(ByteBuffer::wrap)
                                .collect(Collectors.toSet()));
            }
        }
        return all;
    }
}
