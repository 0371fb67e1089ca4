// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.TextAssertions.assertContains;
import static warren.agent.node.TextAssertions.assertRefused;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.node.Agents.Agent;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.Capability;
import warren.cluster.node.FastCurves;
import warren.control.AccessChange;
import warren.control.AccessRequest;
import warren.control.NetworkRequest;
import warren.control.NetworkRule;
import warren.control.NodeRef;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.net.IpAddress;

/// `warren access`, with `web` and `job` on node a, and `db` on node b. Whole agents run in memory.
@ExtendWith(FastCurves.class)
final class NetworkRulesTest {
    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;
    private MemoryContainer web;
    private MemoryContainer job;
    private MemoryContainer db;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        web = MemoryContainer.start(a, "web", null, null);
        job = MemoryContainer.start(a, "job", null, null);
        db = MemoryContainer.start(b, "db", null, null);
        pass(10);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    @CanIgnoreReturnValue
    private AccessChange set(String name, String rule) throws IOException {
        return a.daemon().call(Routes.SET_ACCESS, new AccessRequest(name, rule, null)).get();
    }

    private void remove(String name) throws IOException {
        assertEquals(
                List.of(),
                a.daemon()
                        .call(Routes.REMOVE_ACCESS, new AccessRequest(name, null, null))
                        .unconfirmed());
    }

    private List<String> clientsOf(MemoryContainer server) {
        return Stream.of(web, job)
                .filter(it -> it.reaches(server))
                .map(MemoryContainer::name)
                .toList();
    }

    @Test
    void aRuleIsInForceOnAnotherNodeWithinASecond() throws IOException {
        long startNanos = a.host().nanoTime();
        AccessChange change = set("DB", "web:5432");

        assertTrue(a.host().nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(1));
        assertEquals(
                new AccessChange(
                        new NetworkRule("db", "warren", "web:5432", 1), List.of(), List.of()),
                change);
        assertEquals(List.of("web"), clientsOf(db));
        assertEquals(List.of("db"), b.host().filter().tracked);
        remove("db");
        assertEquals(AccessFilters.NONE, b.host().filter().rules().access());
    }

    @Test
    void aNamedRuleReplacesTheOwnRuleWhichReplacesTheDefault() throws IOException {
        MemoryContainer cache = MemoryContainer.start(b, "cache", null, "job");
        set("*", "none");
        assertEquals(List.of(List.of(), List.of("job")), List.of(clientsOf(db), clientsOf(cache)));

        set("cache", "web");
        set("db", "*");
        assertEquals(
                List.of(List.of("web", "job"), List.of("web")),
                List.of(clientsOf(db), clientsOf(cache)));

        remove("cache");
        assertEquals(List.of("job"), clientsOf(cache));
    }

    @Test
    void aClientMustPassTheRulesOfAllNames() throws IOException {
        MemoryContainer store = MemoryContainer.startUnnamed(b, "store", null, null);
        store.announce();
        set("store", "web, job");
        set("app-store", "job");

        assertEquals(List.of("job"), clientsOf(store));
        pass(2);
        assertContains(
                "allow=job AND web, job, networkRules=[app-store, store]",
                a.daemon().call(Routes.RULES));
    }

    @ParameterizedTest
    @CsvSource({"store,", "store, job", "*,"})
    void aNewDockerContainerIsNeverOpen(String name, String ownRule) throws IOException {
        set(name, "web");
        MemoryContainer store = MemoryContainer.startUnnamed(b, "store", null, ownRule);
        List<String> seen = new ArrayList<>(clientsOf(store));
        b.host().filter().onLoad(() -> seen.addAll(clientsOf(store)));
        store.announce();
        pass(5);

        assertEquals(Set.of("web"), Set.copyOf(seen));
    }

    @Test
    void aDockerContainerWithoutARuleIsOpenBeforeItsNameResolves() throws IOException {
        set("db", "web");
        MemoryContainer store = MemoryContainer.startUnnamed(b, "store", null, null);
        store.announce();

        assertFalse(store.isProtected());
    }

    @Test
    void aNodeThatWasCutOffIsNamedAndCatchesUp() throws IOException {
        agents.divide();
        assertEquals(
                List.of("b"), set("db", "web").unconfirmed().stream().map(NodeRef::name).toList());
        assertFalse(db.isProtected());
        a.restart();
        agents.unite();
        pass(60);

        assertEquals(List.of("web"), clientsOf(db));
    }

    @Test
    void aNodeWhoseRulesetFailsDoesNotConfirm() throws IOException {
        b.host().filter().refuse("no nft");

        assertEquals(
                List.of("b"), set("db", "web").unconfirmed().stream().map(NodeRef::name).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartedNodeNeverOpensTheContainer(boolean losesNetworks) throws IOException {
        a.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.200.0/24", false));
        MemoryContainer vault =
                MemoryContainer.start(b, "vault", IpAddress.parse("10.100.200.2"), null);
        a.daemon().call(Routes.SET_ACCESS, new AccessRequest("vault", "none", "back"));
        a.kill();
        b.kill();
        if (losesNetworks) {
            Files.writeString(b.file("networks"), "damaged");
        }
        Set<Boolean> seen = new HashSet<>();
        b.host().filter().onLoad(() -> seen.add(vault.isProtected()));
        b.restart();
        pass(40);

        assertEquals(Set.of(true), seen);
    }

    @Test
    void aNodeThatJoinsHasTheRulesBeforeItsFirstContainer() throws IOException {
        set("*", "none");
        Agent c = agents.join("c", a);

        assertEquals(1, c.daemon().call(Routes.ACCESS).size());
        assertTrue(MemoryContainer.start(c, "late", null, null).isProtected());
    }

    @Test
    void aMemberThatCannotEnforceRulesIsNamed() throws IOException {
        set("db", "web");
        b.rollBack(Capability.CONNECTION_TESTS, a);
        pass(1);

        assertRefused("do not protect the containers on b", () -> set("job", "none"));
        assertContains("do not protect the containers on b", a.status().problems());
        assertEquals(
                List.of("db"),
                a.daemon().call(Routes.ACCESS).stream().map(NetworkRule::name).toList());
    }

    @Test
    void aForgottenNetworkOptionIsNoticed() throws IOException {
        a.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.200.0/24", false));
        MemoryContainer.start(b, "vault", IpAddress.parse("10.100.200.2"), null);
        pass(5);

        assertRefused("add `--network back`", () -> set("vault", "none"));
        assertEquals(
                List.of(
                        "nothing on network warren is named bd yet",
                        "nothing on network warren is named vault yet; that name exists on network back"),
                set("bd", "vault, web").warnings());

        MemoryContainer.start(a, "vault", null, null);
        assertEquals(
                List.of("vault is also on network warren, where this rule does not apply"),
                a.daemon()
                        .call(Routes.SET_ACCESS, new AccessRequest("vault", "none", "back"))
                        .get()
                        .warnings());
    }

    @Test
    void theRulesOfARemovedNetworkReturnWithIt() throws IOException {
        var request = new AccessRequest("*", "none", "back");
        a.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.200.0/24", false));
        a.daemon().call(Routes.SET_ACCESS, request);
        a.daemon().call(Routes.REMOVE_NETWORK, new NetworkRequest("back", null, false));
        a.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("other", "10.100.200.0/24", false));
        a.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.201.0/24", false));

        assertFalse(
                MemoryContainer.start(a, "one", IpAddress.parse("10.100.200.2"), null)
                        .isProtected());
        assertTrue(
                MemoryContainer.start(a, "two", IpAddress.parse("10.100.201.2"), null)
                        .isProtected());
    }

    @Test
    void whyNamesTheRuleAndTheCommandThatAdmitsTheClient() throws IOException {
        set("*", "web:80");
        pass(2);

        String answer = a.daemon().call(Routes.WHY, new WhyRequest("job", "db:5432")).jsonText();

        assertContains("from `warren access set '*'`", answer);
        assertContains("warren access set db 'web:80,job:5432' --network warren", answer);
    }

    @Test
    void mistakesChangeNothing() throws IOException {
        for (String name :
                List.of("", "db:5432", "db,web", "none", "10.100.0.2", "a b", "x\"; drop")) {
            assertRefused("one short name", () -> set(name, "web"));
        }
        assertRefused("invalid entry", () -> set("db", "web:http"));
        assertRefused("is empty", () -> set("db", " "));
        assertRefused(
                "700 characters",
                () ->
                        set(
                                "db",
                                IntStream.range(0, 60)
                                        .mapToObj(it -> "long-name-" + it)
                                        .collect(Collectors.joining(","))));
        assertRefused(
                "no network named nope",
                () -> a.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "web", "nope")));
        assertRefused(
                "only a named network",
                () ->
                        a.daemon()
                                .call(
                                        Routes.SET_ACCESS,
                                        new AccessRequest("db", "web", "10.100.200.0/24")));
        assertRefused("has no rule for db", () -> remove("db"));
        assertEquals(List.of(), a.daemon().call(Routes.ACCESS));
        assertFalse(Files.exists(a.file("network-rules")));
    }

    @Test
    void theNumberOfRulesIsBounded() throws IOException {
        for (int i = 0; i < NetworkTable.MAX_RULES; i++) {
            a.components().gossip.networks().setRule("warren", "n" + i, "none");
        }

        assertRefused("the most it can have", () -> set("db", "web"));
        assertEquals("web", set("n1", "web").rule().allow());
    }

    @Test
    void aChangeThatLosesToAMissedChangeIsReported() throws IOException {
        set("db", "web");
        b.host().setClock(30);
        agents.divide();
        b.components().gossip.networks().setRule("warren", "db", "*");
        pass(2);
        agents.unite();

        assertRefused("its change has won", () -> set("db", "none"));
        assertEquals(List.of(), set("db", "none").unconfirmed());
        assertEquals(List.of(), clientsOf(db));
    }

    @Test
    void aRepeatedRemovalStillNamesTheNodeThatHasTheRule() throws IOException {
        set("db", "*");
        agents.divide();
        for (boolean changed : List.of(true, false)) {
            var removal =
                    a.daemon()
                            .call(
                                    Routes.REMOVE_ACCESS_IF_NEEDED,
                                    new AccessRequest("db", null, null));
            assertEquals(
                    List.of(changed, 1),
                    List.of(removal.changed(), removal.get().unconfirmed().size()));
        }
        var request = new AccessRequest("db", null, null);
        assertEquals(1, a.daemon().call(Routes.REMOVE_ACCESS, request).unconfirmed().size());
    }

    @Test
    void aNodeThatCannotSaveTheRuleEnforcesItButDoesNotConfirm() throws IOException {
        Files.createDirectories(b.file("network-rules").resolve("obstacle"));

        assertEquals(1, set("db", "web").unconfirmed().size());
        assertEquals(List.of("web"), clientsOf(db));
    }

    @Test
    void aContainerOnARemovedNetworkKeepsItsRuleWhenItRestarts() throws IOException {
        IpAddress address = IpAddress.parse("10.100.200.2");
        a.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("back", "10.100.200.0/24", false));
        a.daemon().call(Routes.SET_ACCESS, new AccessRequest("*", "none", "back"));
        MemoryContainer vault = MemoryContainer.start(b, "vault", address, null);
        a.components().gossip.networks().remove("back");
        pass(5);
        vault.stop();
        pass(5);

        assertTrue(MemoryContainer.start(b, "vault", address, null).isProtected());
    }

    @ParameterizedTest
    @CsvSource({
        "store, true",
        "store.shop, true",
        "store.warren, true",
        "shop-store-1, true",
        "store.blog, false"
    })
    void aRuleNamesAComposeServiceAsAnEntryDoes(String name, boolean applies) throws IOException {
        MemoryContainer store = MemoryContainer.startUnnamed(b, "store", null, null);
        store.announce();
        var names =
                new ContainerNames(
                        "shop-store-1",
                        List.of("store"),
                        "warren",
                        Availability.READY,
                        Map.of(),
                        Set.of(),
                        new ComposeProject("shop", "store"),
                        DataSet.NONE,
                        "");
        b.components().dataPlane.attachments.setNames(Map.of(store.key(), names));
        pass(2);

        assertEquals(applies ? 1 : 0, set(name, "none").rule().matches());
        assertEquals(applies, store.isProtected());
    }
}
