// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.firewall.Rulesets.Use;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The generated text. System tests show what it does to packets.
class NftRulesetTest {
    private static final String FULL = Rulesets.FULL.text(Set.of());

    @Test
    void noIdentifierCanBecomeAKeyword() {
        List<String> names =
                Pattern.compile("(?m)^\t\\w+ (\\S+)")
                        .matcher(FULL)
                        .results()
                        .map(it -> it.group(1))
                        .toList();
        assertTrue(names.size() > 30, FULL);
        names.forEach(name -> assertTrue(name.matches("wr_[a-z0-9_]{1,28}"), name));
    }

    @ParameterizedTest
    @CsvSource({
        "CONTAINERS, masquerade",
        "CONTAINERS, wr_pins",
        "CONTAINERS, wr_exposed",
        "ACCESS, wr_reach",
        "BORROWED, wr_borrowed",
        "RELAY, 40001",
        "VXLAN, fib saddr",
        "VXLAN, wrvx",
        "ISOLATION, ip saddr 10.100.192.0/18",
        "ACCESS, wr_access",
        "ACCESS, wr_quarantine",
        "DEVICES, wrdev",
        "SERVED, wr_served"
    })
    void anUnusedFeatureHasNoRules(Use use, String word) {
        assertTrue(FULL.contains(word));
        assertFalse(Rulesets.without(use).text(Set.of()).contains(word));
    }

    @Test
    void aDeviceReachesOnlyItsNetworkUntilItExpires() {
        assertEquals(
                """
                ip saddr != @wr_devices counter drop
                meta time >= 4000000000 jump wr_expired
                jump wr_device_source
                ip saddr != 10.100.192.0/18 ip daddr != 10.100.192.0/18 ip saddr 10.100.0.0/16 ip daddr 10.100.0.0/16 accept
                ip saddr 10.100.200.0/24 ip daddr 10.100.200.0/24 accept
                counter drop
                ip saddr 10.100.200.8 meta time >= 4000000000 counter drop
                ip daddr 10.100.200.8 meta time >= 4000000000 counter drop
                """,
                chain("wr_from_device") + chain("wr_expired"));
    }

    @Test
    void accessRulesGrowWithTheirTextAndTheirClients() {
        int base = Rulesets.withReplicas(1, 64).text(Set.of()).length();
        int few = Rulesets.withReplicas(8, 64).text(Set.of()).length() - base;
        int many = Rulesets.withReplicas(512, 64).text(Set.of()).length() - base;
        assertTrue(many < 100 * few, few + " and " + many);
    }

    @Test
    void aFurtherReplicaChangesNoOtherReplicasChain() {
        String script =
                content(Rulesets.withReplicas(301, 64))
                        .changesFrom(content(Rulesets.withReplicas(300, 64)));
        assertEquals(1, script.lines().filter(it -> it.contains("chain wr_rule_")).count(), script);
        assertTrue(script.length() < 3000, script);
        assertEquals("", content(Rulesets.FULL).changesFrom(content(Rulesets.FULL)));
    }

    @Test
    void theFirstClientOfAWidelyListedNameChangesNoChain() {
        String script =
                content(listedByAll(List.of(IpAddress.parse("10.100.9.9"))))
                        .changesFrom(content(listedByAll(List.of())));
        assertFalse(script.contains("chain"), script);
        assertTrue(script.contains("10.100.9.9"), script);
    }

    @Test
    void onlyTheSetsOfClientsAreFlushed() {
        TableContent loaded = content(Rulesets.withReplicas(9, 1));
        for (int replicas = 8; replicas > 5; replicas--) {
            TableContent wanted = content(Rulesets.withReplicas(replicas, 1));
            TableContent next = wanted.following(loaded);
            String script = next.changesFrom(loaded);
            assertEquals(
                    List.of("wr_from4", "wr_from6"),
                    script.lines()
                            .filter(it -> it.startsWith("flush set"))
                            .map(it -> it.replaceAll(".* |_\\w{16}$", ""))
                            .toList());
            assertFalse(script.contains("flush chain inet warren wr_rule_wr" + 0x0a640500), script);
            assertEquals(wanted.replacement(), next.replacement().replace("_alt", ""));
            assertEquals("", wanted.following(next).changesFrom(next));
            loaded = next;
        }
    }

    private static NftRuleset listedByAll(List<IpAddress> clients) {
        return Rulesets.withServers(20, 1, new Clients("prometheus", clients), List.of());
    }

    private static TableContent content(NftRuleset rules) {
        return rules.content(Set.of(), HostFilters.BOTH, Map.of());
    }

    @Test
    void aSenderCanLoseOneAddress() {
        var sender =
                new NftRuleset.VxlanSender(
                        IpAddress.parse("192.0.2.2"),
                        IpPrefix.parse("192.0.2.0/24"),
                        List.of(IpPrefix.parse("10.100.8.0/29"), IpPrefix.parse("10.100.9.0/26")));
        assertEquals(
                "[10.100.9.0/26, 10.100.8.0/30, 10.100.8.6/31, 10.100.8.4/32]",
                sender.without(IpAddress.parse("10.100.8.5")).prefixes().toString());
    }

    @Test
    void withoutFibAllVxlanIsDropped() {
        String text = Rulesets.FULL.text(Set.of(NftFeature.FIB));
        assertEquals(Rulesets.without(Use.VXLAN).text(Set.of(NftFeature.FIB)), text);
        assertFalse(text.contains("fib") || text.contains("wrvx"), text);
        assertTrue(text.contains("udp dport 4789 @th,96,24 7 counter drop"), text);
    }

    @Test
    void withoutRejectTheSamePacketsAreDropped() {
        assertEquals(
                Rulesets.FULL.text(Set.of(NftFeature.EARLY_REJECT)).replaceAll("reject .*", "drop"),
                Rulesets.FULL.text(Set.of(NftFeature.REJECT)));
    }

    @Test
    void aVxlanSenderMayUseOnlyItsOwnAddresses() {
        assertEquals(
                """
                @th,224,16 0x0800 @th,336,32 & 0xffffffc0 == 0xa640800 return
                @th,224,16 0x0800 @th,336,32 & 0xffffffff == 0xa640803 return
                @th,224,16 0x0800 @th,336,32 & 0xffffff00 == 0xa640900 return
                @th,224,16 0x86dd @th,400,32 & 0xffffffc0 == 0xa640800 return
                @th,224,16 0x86dd @th,400,32 & 0xffffffff == 0xa640803 return
                @th,224,16 0x86dd @th,400,32 & 0xffffff00 == 0xa640900 return
                goto wr_vxlan_forged
                """,
                chain("wr_sender_192_0_2_2"));
        assertEquals("goto wr_vxlan_forged\n", chain("wr_sender_192_0_2_3"));
    }

    @Test
    void isolatedNetworksAreFilteredBeforePacketsAreCounted() {
        assertEquals(
                """
                iifname . ip daddr @wr_exposed return
                oifname @wr_forwarders iifname != @wr_inside ct direction reply return
                ip saddr 10.100.200.0/24 ip daddr 10.100.200.0/24 return
                ip6 saddr fd22::a64:c800/120 ip6 daddr fd22::a64:c800/120 return
                ip saddr 10.100.200.0/24 REFUSE
                ip daddr 10.100.200.0/24 REFUSE
                ip6 saddr fd22::a64:c800/120 REFUSE
                ip6 daddr fd22::a64:c800/120 REFUSE
                ip saddr 10.100.192.0/18 ip daddr 10.100.0.0/16 REFUSE
                ip saddr 10.100.0.0/16 ip daddr 10.100.192.0/18 REFUSE
                ip6 saddr fd22::a64:c000/114 ip6 daddr fd22::/48 REFUSE
                ip6 saddr fd22::/48 ip6 daddr fd22::a64:c000/114 REFUSE
                ip6 saddr fd11:0:7::/48 ip6 daddr fd22::a64:c000/114 REFUSE
                """,
                chain("wr_isolation").replaceAll("counter reject .*", "REFUSE"));
        assertTrue(
                chain("wr_early_forward")
                        .matches("(?s).*jump wr_isolation.*jump wr_count_offered.*"));
    }

    @Test
    void publishedPortsKeepTheLoopbackAddressesPrivate() {
        assertTrue(chain("wr_from_container").startsWith("ip daddr 127.0.0.0/8 counter drop\n"));
        assertEquals(
                List.of(
                        "ip daddr != 127.0.0.0/8 fib daddr type local jump wr_published",
                        "ip6 daddr != ::1 fib daddr type local jump wr_published"),
                chain("wr_new_connection")
                        .lines()
                        .filter(it -> it.contains("wr_published"))
                        .toList());
    }

    @Test
    void aContainerWithoutAddressesIsStillFiltered() {
        assertTrue(
                FULL.contains("wr_links { typeof iifname; elements = { \"wr01\", \"wr02\" }"),
                FULL);
        assertFalse(FULL.contains("\"wr02\" . "), FULL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\"b", "eth*", "a\\", "a\nb"})
    void refusesInterfaceNamesThatNftWouldInterpret(String name) {
        assertThrows(IllegalArgumentException.class, () -> NftScript.quote(name));
    }

    private static String chain(String name) {
        return FULL.replaceFirst("(?s).*chain " + name + " \\{\n(.*?)\t}\n.*", "$1")
                .replace("\t", "");
    }

    @Test
    void withoutDynamicSetsConflictsAreStillDropped() {
        String text = Rulesets.FULL.text(Set.of(NftFeature.DYNAMIC_SETS));
        assertEquals(FULL.replaceAll(".*wr_conflicts.*\n", ""), text);
        assertTrue(text.contains("chain wr_conflict {\n\t\tcounter drop\n"), text);
    }

    @Test
    void theTableThatIsLoadedFirstOnlyRemovesMarks() {
        TableContent content = Rulesets.FULL.content(Set.of(), HostFilters.BOTH, Map.of());
        Pattern addsMark = Pattern.compile("meta mark set (?!(0|meta mark & 0x\\w+)$)");

        assertTrue(content.replacement().lines().anyMatch(addsMark.asPredicate()));
        assertEquals(
                List.of(),
                FailClosedRules.withoutMarks(content)
                        .replacement()
                        .lines()
                        .filter(addsMark.asPredicate())
                        .toList());
    }
}
