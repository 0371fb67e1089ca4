// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.TextAssertions.assertContains;
import static warren.agent.node.TextAssertions.assertRefused;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.ContainerRule;
import warren.control.DeviceRequest;
import warren.control.Explanation;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.TrustRequest;
import warren.control.WhyRequest;
import warren.net.IpAddress;

/// `web` on node a, and `db` with a rule on node b, with whole agents in memory.
@ExtendWith(FastCurves.class)
class AccessRulesTest {
    private static final String RULE = "web:5432/tcp, laptop";

    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;
    private MemoryContainer web;
    private MemoryContainer db;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        db = MemoryContainer.start(b, "db", null, RULE);
        pass(10);
        web = MemoryContainer.start(a, "web", null, null);
        agents.pass(Duration.ofMillis(900));
        assertTrue(web.reaches(db), "in time for the second SYN");
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    private MemoryContainer reuse(Agent on) throws IOException {
        return MemoryContainer.start(on, "guest", web.address(), null);
    }

    @Test
    void anAddressIsFreeAsSoonAsTheRuleNoLongerAdmitsIt() throws IOException {
        web.stop();
        assertFalse(reuse(a).reaches(db));
        db.stop();
        assertEquals(AccessFilters.NONE, b.host().filter().rules().access());
        assertFalse(Files.exists(a.file("grants")) || Files.exists(b.file("rules.json")));
    }

    @Test
    void whileTheEnforcingAgentIsStoppedOnlyTheSameNameGetsTheAddress() throws IOException {
        b.kill();
        web.stop();
        a.restart();

        assertRefused("on node b still admits " + web.address() + " as web", () -> reuse(a));
        assertNotEquals(web.address(), MemoryContainer.start(a, "job", null, null).address());
        assertTrue(MemoryContainer.start(a, "web", web.address(), null).reaches(db));
    }

    @Test
    void aGrantIsKeptUntilTheRulesetHasChanged() throws IOException {
        b.host().filter().refuse("no nft");
        web.stop();

        assertRefused("still admits", () -> reuse(a));
    }

    @Test
    void anAddressThatMovesToAnotherNodeLosesItsAccess() throws IOException {
        Agent c = agents.join("c", a);
        pass(10);
        a.kill();
        pass(60);
        c.daemon().call(Routes.FORGET, new NodeRequest("a"));

        MemoryContainer guest = reuse(c);
        pass(5);

        assertEquals(c.host().tunnel().publicKey(), b.host().tunnel().route(web.address()));
        assertFalse(guest.reaches(db));
    }

    @Test
    void onlyItsIssuerMaySendAnAdmittedAddressByVxlan() throws IOException {
        Agent c = agents.join("c", a);
        for (Agent each : agents.all()) {
            each.daemon().call(Routes.CHANGE_TRUST, new TrustRequest("192.168.0.0/16", false));
        }
        pass(30);
        IpAddress inBlockOfA = IpAddress.v4((int) web.address().low() + 1);
        MemoryContainer.start(c, "web", inBlockOfA, null);
        pass(10);

        List<NftRuleset.VxlanSender> senders = b.host().filter().rules().vxlanSenders();
        assertEquals(2, senders.size());
        assertEquals(
                List.of(c.host().address()),
                senders.stream()
                        .filter(
                                it ->
                                        it.prefixes().stream()
                                                .anyMatch(own -> own.contains(inBlockOfA)))
                        .map(NftRuleset.VxlanSender::address)
                        .toList());
    }

    @Test
    void anAddressIsQuarantinedWhenAForgottenHolderReturns() throws IOException {
        agents.divide();
        pass(30);
        a.daemon().call(Routes.FORGET, new NodeRequest("b"));
        web.stop();
        MemoryContainer guest = reuse(a);
        b.host().filter().refuse("no nft");
        agents.unite();
        pass(120);

        assertFalse(guest.reaches(db));
        assertContains("guest cannot send to other nodes", a.status().problems());
        b.host().filter().refuse(null);
        pass(10);
        assertEquals(AccessFilters.NONE, a.host().filter().rules().access());
    }

    @Test
    void aRestartKeepsTheRuleAndItsClientsWithoutTheirAgent() throws IOException {
        AccessFilters before = b.host().filter().rules().access();
        pass(15);
        a.kill();
        Set<AccessFilters> loaded = new HashSet<>();
        b.host().filter().onLoad(() -> loaded.add(b.host().filter().rules().access()));
        b.restart();
        pass(60);

        assertEquals(Set.of(before), loaded);
    }

    @Test
    void aRuleCannotChangeWhileItsContainerIsAttached() throws IOException {
        assertEquals(db, MemoryContainer.start(b, "db", null, RULE));
        assertRefused("another access rule", () -> MemoryContainer.start(b, "db", null, null));
        assertRefused(
                "without an access rule", () -> MemoryContainer.start(a, "web", null, "none"));
        assertRefused("\"web:\"", () -> MemoryContainer.start(a, "job", null, "web:"));
    }

    @Test
    void aNameCountsOnlyOnTheSameNetworkAndIncludesDevices() throws IOException {
        String laptop =
                a.daemon()
                        .call(
                                Routes.ADD_DEVICE,
                                new DeviceRequest("Laptop", null, null, null, false, null))
                        .device()
                        .address();
        MemoryContainer other =
                MemoryContainer.start(b, "web", IpAddress.parse("10.100.200.7"), null);
        pass(2);

        assertFalse(other.reaches(db));
        assertEquals(
                List.of(IpAddress.parse(laptop)),
                b.host()
                        .filter()
                        .rules()
                        .access()
                        .targets()
                        .getFirst()
                        .permits()
                        .getLast()
                        .sources());
    }

    @Test
    void aNameMayIncludeItsNetwork() throws IOException {
        MemoryContainer job = MemoryContainer.start(a, "job", null, null);
        MemoryContainer cache =
                MemoryContainer.startUnnamed(b, "cache", null, "web.backend, job.frontend");
        cache.announce();
        pass(2);

        assertTrue(web.reaches(cache));
        assertFalse(job.reaches(cache));
    }

    /// Here b's map already gives the address to c, but its tunnel still accepts it from a.
    /// Node c can take the address because a's agent stops before it publishes the guest's name.
    @Test
    void aGrantIsIgnoredWhileTheTunnelAcceptsItsAddressFromAnotherNode() throws IOException {
        Agent c = agents.join("c", a);
        MemoryContainer guest = MemoryContainer.startUnnamed(a, "guest", null, null);
        MemoryContainer open = MemoryContainer.start(b, "open", null, null);
        pass(10);
        a.kill();
        Set<Boolean> reached = new HashSet<>();
        b.host().filter().onLoad(() -> reached.add(guest.reaches(db)));
        b.host().tunnel().refuse("the device is busy");

        MemoryContainer moved = MemoryContainer.start(c, "web", guest.address(), null);
        pass(10);
        assertTrue(guest.reaches(open), "b's tunnel still accepts the address from a");
        b.host().tunnel().refuse(null);
        pass(40);

        assertEquals(Set.of(false), reached);
        assertTrue(moved.reaches(db));
    }

    @Test
    void statusNamesClientsThatCannotBeAdmitted() throws IOException {
        MemoryContainer.start(a, "job", null, null);
        pass(2);
        a.kill();
        MemoryContainer.start(b, "cache", null, "job, a, absent");
        pass(7);

        List<String> problems = b.status().problems();
        assertContains(
                "cache lists but refuses job on node a (the agent on a has not confirmed",
                problems);
        assertContains("refuses a, which is a node", problems);
        assertContains("has not confirmed", why(b, "job", "cache").verdict());
        assertFalse(problems.toString().contains("absent"));
    }

    private static Explanation why(Agent on, String from, String to) throws IOException {
        return on.daemon().call(Routes.WHY, new WhyRequest(from, to));
    }

    @Test
    void whyQuotesTheRule() throws IOException {
        for (Agent on : List.of(a, b)) {
            assertContains(
                    "the access rule of db admits web by \"web:5432/tcp\"",
                    why(on, "web", "db:5432").steps());
            for (String port : List.of("80/tcp", "5432/udp")) {
                Explanation refused = why(on, "web", "db:" + port);
                assertContains(
                        "refuses web on port " + port + " (the rule is \"" + RULE,
                        refused.verdict());
                assertEquals("access-denied", refused.findings().getFirst().code());
            }
            assertContains("refuses node a", why(on, "a", "db").verdict());
            assertContains("no access rule applies", why(on, "b", "db").verdict());
            assertFalse(why(on, "db", "web:80").toString().contains("rule"));
        }
        assertRefused("invalid port", () -> why(a, "web", "db:70000"));
    }

    @Test
    void anyIsANameAndWhySaysSo() throws IOException {
        MemoryContainer cache = MemoryContainer.start(b, "cache", null, "any");
        pass(10);
        assertFalse(web.reaches(cache));
        assertContains("`*` matches anyone", why(a, "web", "cache:80").verdict());
    }

    @Test
    void whySaysWhatToChange() throws IOException {
        assertContains(
                "add \"web:80\" to the rule (warren.allow), and recreate db",
                why(a, "web", "db:80").verdict());
    }

    @Test
    void whyDoesNotCallAPathBrokenThatItCannotTest() throws IOException {
        b.kill();
        b.host().dropPings();

        assertContains("cannot test whether web reaches", why(a, "web", "db").verdict());
    }

    @Test
    void everyNodeListsAllRules() throws IOException {
        for (int i = 0; i < 20; i++) {
            MemoryContainer.start(b, "c" + i, null, RULE);
        }
        pass(10);
        for (Agent on : List.of(a, b)) {
            assertEquals(
                    Collections.nCopies(21, RULE),
                    on.daemon().call(Routes.RULES).stream().map(ContainerRule::allow).toList());
        }
        b.kill();
        assertEquals(
                Collections.nCopies(21, null),
                a.daemon().call(Routes.RULES).stream().map(ContainerRule::allow).toList());
    }
}
