// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.PortUnreachableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import warren.agent.machine.dns.DnsProblems;
import warren.agent.machine.firewall.Rulesets.Use;
import warren.agent.machine.process.Tool;
import warren.control.ProblemException;
import warren.linux.netfilter.NftChanges;
import warren.linux.netfilter.Nftables;
import warren.linux.testing.Namespaces;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The table in a network namespace of the test's own. `nft` is the real one, behind a script that
/// rejects chosen input as a kernel without some feature would.
@Tag("root")
class NftTableTest {
    @TempDir Path directory;

    private interface Steps {
        void run(NftTable table) throws IOException;
    }

    private void inNamespace(Steps steps) throws IOException {
        reject("nothing at all");
        try (var here = Namespaces.createUnnamed();
                NftTable table = newTable()) {
            here.run(
                    () -> {
                        steps.run(table);
                        return true;
                    });
        }
    }

    private NftTable newTable() {
        return new NftTable(
                new Nft(directory.resolve("nft").toString()), directory.resolve("ruleset"));
    }

    private void reject(String text) throws IOException {
        Path script =
                Files.writeString(
                        directory.resolve("nft"),
                        """
                #!/bin/sh
                input=$(cat)
                case $input in *'%s'*) echo 'Error: rejected' >&2; exit 1 ;; esac
                printf '%%s\\n' "$input" | nft "$@"
                """
                                .formatted(text));
        assertTrue(script.toFile().setExecutable(true));
    }

    private static String nft(String command) throws IOException {
        return Tool.run("", ("nft " + command).split(" "));
    }

    static Stream<String> damage() {
        return Stream.of(
                "flush ruleset",
                "flush chain inet warren wr_prerouting",
                "insert rule inet warren wr_underlay accept",
                "add element inet warren wr_inside { eth0 }",
                "add chain inet warren wr_prerouting { policy drop ; }",
                "add table inet warren { flags dormant ; }");
    }

    @Test
    void loadsAThousandDevicesThatExpire() throws IOException {
        IpPrefix network = IpPrefix.parse("10.100.0.0/16");
        List<NftRuleset.DeviceFilter> all =
                IntStream.range(0, 1024)
                        .mapToObj(
                                i ->
                                        new NftRuleset.DeviceFilter(
                                                IpAddress.v4(0x0a640400 + i),
                                                network,
                                                network.address(),
                                                Instant.ofEpochSecond(4_000_000_000L + i),
                                                IpAddress.v4(0x0a640400 + i)))
                        .toList();
        NftScript script = new NftScript(Map.of("drop", "drop"), HostFilters.BOTH);
        DeviceRules.addFilters(script, new NftRuleset.Devices(51823, null, all));
        inNamespace(
                _ -> {
                    Nft.SYSTEM.load(script.content().replacement());
                    assertTrue(nft("list chain inet warren wr_expired").contains("10.100.7.255"));
                });
    }

    @Test
    void loadsOnlyWhenTheRulesChange() throws IOException {
        inNamespace(
                table -> {
                    assertEquals(Set.of(), table.checkSupport());
                    assertEquals("", nft("list ruleset"));
                    assertFalse(table.isIntact());
                    table.set(Rulesets.FULL);
                    assertTrue(table.isIntact());
                    String listed = nft("-a list ruleset"); // a new table has a new handle
                    assertTrue(listed.contains("10.100.4.2"), listed);
                    table.set(Rulesets.FULL);
                    assertEquals(listed, nft("-a list ruleset"));
                    table.set(Rulesets.without(Use.CONTAINERS));
                    assertFalse(nft("list ruleset").contains("10.100.4.2"));
                    table.remove();
                    table.remove();
                    assertEquals("", nft("list ruleset"));
                    assertFalse(Files.exists(directory.resolve("ruleset")));
                });
    }

    @ParameterizedTest
    @MethodSource("damage")
    void aDamagedTableIsNeverKeptAndIsRestored(String damage) throws IOException {
        inNamespace(
                table -> {
                    table.set(Rulesets.FULL);
                    String listed = nft("list ruleset");
                    nft(damage);
                    assertFalse(table.isIntact());
                    reject("warren");
                    // The expected fingerprint comes from memory first, then from the file.
                    for (int attempt = 0; attempt < 2; attempt++) {
                        assertThrows(IOException.class, () -> table.set(Rulesets.FULL));
                        assertFalse(table.isIntact());
                    }
                    reject("nothing at all");
                    table.set(Rulesets.FULL);
                    assertEquals(listed, nft("list ruleset"));
                });
    }

    @Test
    void anIntactTableStaysInUseWhileNftRejectsTheRules() throws IOException {
        inNamespace(
                table -> {
                    table.set(Rulesets.FULL);
                    reject("warren");
                    nft("add table ip other");
                    table.set(Rulesets.FULL);
                    assertTrue(table.isIntact());
                    String reason = table.rejection().evidence().getFirst();
                    assertTrue(reason.endsWith("Error: rejected"), reason);
                    try (NftTable restarted = newTable()) {
                        restarted.set(Rulesets.without(Use.RELAY, Use.CONTAINERS));
                        assertTrue(restarted.isIntact());
                    }
                    reject("nothing at all");
                    table.set(Rulesets.FULL);
                    assertNull(table.rejection());
                });
    }

    @ParameterizedTest
    @CsvSource({
        "CONTAINERS, true",
        "BORROWED, true",
        "ISOLATION, true",
        "VXLAN, false",
        "SERVED, false"
    })
    void aTableThatEnforcesTooLittleIsNotAdopted(Use use, boolean added) throws IOException {
        inNamespace(
                table -> {
                    NftRuleset wanted = added ? Rulesets.FULL : Rulesets.without(use);
                    table.set(added ? Rulesets.without(use) : Rulesets.FULL);
                    reject("warren");
                    assertThrows(IOException.class, () -> table.set(wanted));
                    assertTrue(table.isIntact());
                    try (NftTable restarted = newTable()) {
                        assertThrows(IOException.class, () -> restarted.set(wanted));
                        assertFalse(restarted.isIntact());
                    }
                });
    }

    @ParameterizedTest
    @CsvSource({
        "counter name, NAMED_COUNTERS",
        "counter, COUNTERS NAMED_COUNTERS",
        "reject, REJECT EARLY_REJECT",
        "type nat, MASQUERADE EARLY_REJECT",
        "fib, FIB EARLY_REJECT",
        "oif missing, EARLY_REJECT",
        "port set, PORT_REWRITING",
        "socket transparent, SOCKETS",
        "zone, ZONES",
        "numgen, RANDOM_NUMBERS"
    })
    void aMissingFeatureDisablesOnlyItself(String syntax, String features) throws IOException {
        var expected =
                Stream.of(features.split(" ")).map(NftFeature::valueOf).collect(Collectors.toSet());
        inNamespace(
                table -> {
                    reject(syntax);
                    assertEquals(expected, table.checkSupport());
                    table.set(Rulesets.FULL);
                    assertEquals(expected, table.missing());
                    assertTrue(nft("list ruleset").contains("10.100.4.2"));
                    reject("nothing at all");
                    table.set(Rulesets.without(Use.RELAY));
                    assertEquals(Set.of(), table.missing());
                });
    }

    @Test
    void aContainersRulesWorkWithoutTheSocketMatch() throws IOException {
        reject("socket transparent");
        var nft = new Nft(directory.resolve("nft").toString());
        IpAddress address = IpAddress.parse("10.100.0.2");
        try (var container = Namespaces.createUnnamed();
                Nftables nftables = container.run(Nftables::open)) {
            container.run(() -> Tool.run("", "ip", "link", "set", "lo", "up"));
            new StableRules(
                            List.of(
                                    new StableRules.Translation(
                                            IpAddress.parse("247.0.0.1"),
                                            address,
                                            List.of(address))))
                    .install(nft, container);
            ContainerDnsRules.DOCKER.install(nft, container, nftables);
            try (var docker = container.run(() -> resolver(ContainerDnsRules.DNS_PORT));
                    DatagramSocket client = container.run(DatagramSocket::new)) {
                var query = new DatagramPacket(new byte[1], 1);
                client.connect(docker.getLocalSocketAddress());
                client.setSoTimeout(20_000);
                try (var agent = container.run(() -> resolver(ContainerDnsRules.PORT))) {
                    client.send(query);
                    agent.receive(new DatagramPacket(new byte[1], 1));
                }
                // The agent has died, which costs one query.
                client.send(query);
                assertThrows(
                        PortUnreachableException.class,
                        () -> client.receive(new DatagramPacket(new byte[1], 1)));
                client.send(query);
                docker.receive(new DatagramPacket(new byte[1], 1));
            }
        }
    }

    private static DatagramSocket resolver(int port) throws IOException {
        var socket = new DatagramSocket(port, ContainerDnsRules.RESOLVER.toInetAddress());
        socket.setSoTimeout(20_000);
        return socket;
    }

    @Test
    void namesTheOptionWithoutWhichContainersHaveNoDns() throws IOException {
        reject("zone");
        var nft = new Nft(directory.resolve("nft").toString());
        try (var container = Namespaces.createUnnamed();
                Nftables nftables = container.run(Nftables::open)) {
            ProblemException refused =
                    assertThrows(
                            ProblemException.class,
                            () -> ContainerDnsRules.DOCKER.install(nft, container, nftables));
            assertEquals(
                    RulesetProblems.zonesMissing(),
                    DnsProblems.notSetUp(List.of("web"), refused.problem()));
        }
    }

    @ParameterizedTest
    @CsvSource({"ct state, CONFIG_NFT_CT", "table inet, CONFIG_NF_TABLES_INET"})
    void namesAMissingRequiredFeature(String syntax, String option) throws IOException {
        inNamespace(
                table -> {
                    reject(syntax);
                    String message =
                            assertThrows(IOException.class, table::checkSupport).getMessage();
                    assertTrue(
                            message.contains(option) && !message.contains("install nftables"),
                            message);
                });
    }

    @Test
    void containersOnlyUpdateAnIntactTable() throws IOException {
        inNamespace(
                table -> {
                    table.set(Rulesets.FULL);
                    int since = table.countingSince();
                    table.set(Rulesets.withContainers(1));
                    assertTrue(table.isIntact() && nft("list ruleset").contains("10.100.5.0"));
                    assertEquals(since, table.countingSince());

                    nft("add element inet warren wr_inside { intruder }");
                    table.set(Rulesets.withContainers(2));
                    assertFalse(nft("list ruleset").contains("intruder"));

                    since = table.countingSince();
                    table.set(Rulesets.withReplicas(3, 5));
                    table.set(Rulesets.FULL);
                    assertFalse(nft("list ruleset").contains("10.100.5.0"));
                    assertEquals(since, table.countingSince());

                    table.set(Rulesets.without(Use.CONTAINERS));
                    table.set(Rulesets.FULL);
                    assertTrue(
                            nft("list ruleset").contains("wr_from_container"),
                            "the first loads the table");
                });
    }

    @Test
    void anotherProgramsRulesCauseNoLoadUnlessTheyFilterTheHostsOwnPackets() throws IOException {
        inNamespace(
                table -> {
                    nft("add table ip raw");
                    nft(
                            "add chain ip raw PREROUTING { type filter hook prerouting priority -300 ; }");
                    nft("add chain ip raw INPUT { type filter hook input priority 0 ; }");
                    table.set(Rulesets.FULL);
                    String listed = nft("-a list table inet warren");

                    nft("add rule ip raw PREROUTING ip daddr 172.17.0.2 drop");
                    nft("add chain ip raw DOCKER");
                    assertFalse(table.isIntact());
                    assertEquals(
                            Set.of(
                                    new NftChanges.Place("ip", "raw", "PREROUTING"),
                                    new NftChanges.Place("ip", "raw", "DOCKER")),
                            table.set(Rulesets.FULL).places());
                    assertTrue(table.isIntact());
                    assertEquals(listed, nft("-a list table inet warren"));
                    assertFalse(listed.contains("wr_late_input"));

                    nft("add rule ip raw INPUT tcp dport 23 drop");
                    table.set(Rulesets.FULL);
                    assertTrue(nft("list ruleset").contains("wr_late_input"));
                });
    }

    @Test
    void aRuleThatAnotherProgramAddsDuringALoadCausesNoFurtherLoad() throws IOException {
        inNamespace(
                table -> {
                    nft("add table ip raw");
                    nft("add chain ip raw DOCKER");
                    loadAlongside("add rule ip raw DOCKER accept", table);
                    String listed = nft("-a list table inet warren");
                    table.set(Rulesets.FULL);
                    assertEquals(listed, nft("-a list table inet warren"));
                    assertTrue(table.isIntact());
                });
    }

    @Test
    void damageDuringALoadIsRepaired() throws IOException {
        inNamespace(
                table -> {
                    loadAlongside("add element inet warren wr_inside { intruder }", table);
                    assertFalse(table.isIntact());
                    table.set(Rulesets.FULL);
                    assertFalse(nft("list ruleset").contains("intruder"));
                });
    }

    /// Runs another program's command right after the transaction that loads the table.
    private void loadAlongside(String command, NftTable table) throws IOException {
        Files.writeString(
                directory.resolve("nft"),
                "[ \"$1\" != -f ] || nft '" + command + "'\n",
                StandardOpenOption.APPEND);
        table.set(Rulesets.FULL);
        reject("nothing at all");
    }

    @Test
    void damageIsRepairedEvenIfItsEventsAreLost() throws IOException {
        String blocklist =
                IntStream.range(0, 100_000)
                        .mapToObj(it -> IpAddress.v4(0x0b000000 + it).toString())
                        .collect(Collectors.joining(", "));
        inNamespace(
                table -> {
                    Nft.SYSTEM.load("table ip other { set banned { type ipv4_addr; }; }\n");
                    table.set(Rulesets.FULL);
                    Nft.SYSTEM.load("add element ip other banned { " + blocklist + " }\n");
                    nft("add element inet warren wr_inside { intruder }");
                    table.set(Rulesets.FULL);
                    assertFalse(nft("list table inet warren").contains("intruder"));
                    assertTrue(table.isIntact());
                });
    }

    @Test
    void theNextAgentCanAdoptAnUpdatedTable() throws IOException {
        inNamespace(
                table -> {
                    table.set(Rulesets.FULL);
                    table.set(Rulesets.withContainers(1));
                    table.save();
                    reject("warren");
                    try (NftTable restarted = newTable()) {
                        restarted.set(Rulesets.withContainers(1));
                        assertTrue(restarted.isIntact());
                    }
                });
    }

    @Test
    void manyReplicasWithTheLongestRuleLoadAndUpdate() throws IOException {
        inNamespace(
                table -> {
                    table.set(Rulesets.withReplicas(999, 64));
                    int since = table.countingSince();
                    table.set(Rulesets.withReplicas(1000, 64));
                    assertTrue(table.isIntact());
                    assertEquals(since, table.countingSince());
                });
    }
}
