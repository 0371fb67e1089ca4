// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;
import static warren.agent.node.Workers.rights;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.host.MemoryDns;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.naming.holder.NameClaim;
import warren.agent.naming.names.Dns;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NamedAddress;
import warren.control.AccessRequest;
import warren.control.ClusterContainer;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.Diagnosis;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.PromoteRequest;
import warren.control.Routes;
import warren.control.WorkerRights;
import warren.net.IpAddress;

/// What other nodes accept of a worker's names. The worker may use `proxy` and `cache`.
@ExtendWith(FastCurves.class)
final class WorkerNamesTest {
    @AutoClose private DockerHosts hosts;
    private DockerHost admin;
    private DockerHost worker;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        hosts = new DockerHosts(directory, 1);
        admin = hosts.all.getFirst();
        worker = add("vps", rights("proxy", "cache"));
    }

    private DockerHost add(String name, WorkerRights rights) throws IOException {
        Agent agent = Workers.add(hosts.agents, name, admin.agent, rights);
        hosts.pass(10);
        hosts.all.add(new DockerHost(agent));
        hosts.pass(1);
        return hosts.all.getLast();
    }

    private IpAddress run(DockerHost host, String name, String... aliases) throws IOException {
        host.docker.run(name, Map.of(), List.of(aliases), null);
        hosts.pass(3);
        return host.docker.address(name);
    }

    /// Publishes names as a modified agent would, and stops the real agent from correcting them.
    private void forge(IpAddress address, String... names) throws IOException {
        worker.agent
                .components()
                .gossip
                .names()
                .publish(
                        List.of(names).stream()
                                .map(
                                        it ->
                                                new NamedAddress(
                                                        it,
                                                        NameClaim.isMarker(it)
                                                                ? IpAddress.v4(0)
                                                                : address))
                                .toList());
        hosts.agents.pass(Duration.ofMillis(500));
        assertEquals(
                names.length,
                admin.agent
                        .components()
                        .gossip
                        .names()
                        .all()
                        .get(worker.agent.saved().own().id())
                        .size());
    }

    @Test
    void onlyListedNamesResolveOnOtherNodes() throws IOException {
        DockerHost runner = add("runner", rights());
        IpAddress db = run(admin, "db");
        IpAddress impostor = run(worker, "db", "proxy", "x".repeat(70));

        for (DockerHost other : List.of(admin, runner)) {
            assertEquals(Set.of(db), other.resolve("db"));
            assertEquals(Set.of(impostor), other.resolve("proxy"));
            assertEquals(Set.of(), other.resolve("vps"), "a worker chooses its node name");
        }
    }

    @Test
    void aRuleAdmitsOnlyListedNames() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress web = run(admin, "web");
        IpAddress proxy = run(worker, "proxy");
        run(worker, "web");
        worker.up("shop-web-1", false);
        admin.agent
                .daemon()
                .call(Routes.SET_ACCESS, new AccessRequest("db", "web,web.shop,vps,proxy", null));
        hosts.pass(3);

        assertEquals(Set.of(web, proxy), admin.admitted(db));
    }

    @Test
    void statusAndWhyExplainAHiddenName() throws IOException {
        run(admin, "app");
        IpAddress blog = run(worker, "blog");
        run(worker, "edge", "proxy");

        assertEquals(Set.of(blog), worker.resolve("blog"));
        assertEquals(
                List.of("other nodes ignore the name blog on vps"),
                worker.problems(ProblemCode.NAME_HIDDEN).stream().map(Diagnosis::summary).toList());
        String why = admin.why("app", "blog");
        assertTrue(why.contains("other nodes ignore the name blog on vps"), why);
        assertEquals(
                List.of("app", "blog", "edge"),
                admin.agent.daemon().call(Routes.CONTAINERS).stream()
                        .map(it -> it.name())
                        .sorted()
                        .toList());
    }

    @Test
    void theListOfContainersAndRulesExplainAHiddenName() throws IOException {
        worker.up("shop-blog-1", false);
        run(worker, "edge", "proxy");
        run(admin, "db");

        String warnings =
                admin.agent
                        .daemon()
                        .call(Routes.SET_ACCESS, new AccessRequest("db", "blog", null))
                        .jsonText();

        assertTrue(warnings.contains("other nodes ignore the name blog on vps"), warnings);
        assertEquals(
                List.of("other nodes ignore the name blog on vps"),
                worker.problems(ProblemCode.NAME_HIDDEN).stream().map(Diagnosis::summary).toList());
        ClusterContainer edge =
                admin.agent.daemon().call(Routes.CONTAINERS).stream()
                        .filter(it -> it.name().equals("edge"))
                        .findFirst()
                        .orElseThrow();
        assertEquals(List.of("proxy"), edge.names());
        assertTrue(edge.hidden().contains("edge"), edge::toString);
    }

    @Test
    void whyAdvisesOnlyRulesThatCanAdmitAWorkersContainer() throws IOException {
        run(admin, "db");
        run(worker, "blog");
        run(worker, "edge", "proxy");
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "web", null));
        hosts.pass(3);

        for (DockerHost host : List.of(admin, worker)) {
            String hidden = host.why("blog", "db");
            assertTrue(
                    hidden.contains("other nodes ignore the name blog on vps")
                            && hidden.contains("access-denied"),
                    hidden);
            assertFalse(hidden.contains("--network warren"), hidden);
            String listed = host.why("edge", "db");
            assertTrue(listed.contains("warren access set db 'web,proxy'"), listed);
        }
        String byTitle = admin.why("db", "edge");
        assertTrue(byTitle.contains("use the container's name proxy"), byTitle);
    }

    @Test
    void whyOnAWorkerTestsItsOwnReplicas() throws IOException {
        run(admin, "db");
        run(admin, "proxy");
        run(worker, "proxy");

        String why = worker.why("proxy", "db");

        assertTrue(why.contains("only this worker's replicas of proxy were tested"), why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"db", "cache"})
    void noClaimDisplacesAnAdminsContainer(String name) throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress holder = admin.up("blog-" + name + "-1", true);
        IpAddress own = run(worker, "proxy");
        var claim =
                new NameClaim(
                        NameClaim.key(name),
                        0,
                        ServiceId.hashed("shop", name),
                        NameClaim.Kind.ALL,
                        1L << 34,
                        false);
        forge(own, name, "shop-" + name + "-1", claim.encode());
        admin.docker.pass(Duration.ofSeconds(1));
        assertEquals(Set.of(holder), admin.resolve(client, name));

        assertEquals(Set.of(holder), admin.resolve(name));
        forge(own, name);
        assertEquals(Set.of(holder), admin.resolve(name));
    }

    @Test
    void noClaimDisplacesAContainerFromBeforeTheUpgradeWhenItIsRecreated() throws IOException {
        admin.runWithData("cache");
        hosts.pass(3);
        hosts.upgrade(admin);
        var claim =
                new NameClaim(
                        NameClaim.key("cache"),
                        0,
                        ServiceId.NONE,
                        NameClaim.Kind.ALL,
                        1L << 34,
                        false);
        forge(run(worker, "proxy"), "cache", claim.encode());

        admin.docker.remove("cache");
        IpAddress recreated = admin.runWithData("cache");
        admin.docker.pass(Duration.ofSeconds(1));
        assertEquals(Set.of(recreated), admin.resolve("cache"));
    }

    @Test
    void aClaimWithTheHighestPriorityDoesNotKeepAdminsFromPromoting() throws IOException {
        DockerHost office = hosts.join("office", admin);
        admin.runWithData("cache");
        hosts.pass(3);
        IpAddress second = office.runWithData("cache");
        var claim =
                new NameClaim(
                        NameClaim.key("cache"),
                        0,
                        ServiceId.NONE,
                        NameClaim.Kind.ALL,
                        (1L << 35) - 1,
                        false);
        forge(run(worker, "proxy"), claim.encode());
        for (DockerHost next : List.of(office, admin, office)) {
            next.promote("cache");
            for (int i = 0; i < 4; i++) {
                hosts.agents.pass(Duration.ofSeconds(1));
                admin.docker.pass(Duration.ofSeconds(1));
                office.docker.pass(Duration.ofSeconds(1));
            }
            assertEquals(
                    Set.of(next == office ? second : admin.docker.address("cache")),
                    admin.resolve("cache"));
        }
    }

    @Test
    void aClaimBlocksNoUnlistedName() throws IOException {
        worker.runWithData("db");
        hosts.pass(3);
        IpAddress db = admin.runWithData("db");
        hosts.pass(3);

        assertEquals(Set.of(db), admin.resolve("db"));
        assertEquals(List.of(), admin.problems(ProblemCode.NAME_WITHHELD));
    }

    @Test
    void onlyAnAdminTakesAListedNameFromTheOtherRole() throws IOException {
        IpAddress first = worker.runWithData("cache");
        hosts.pass(3);
        IpAddress second = admin.runWithData("cache");
        hosts.pass(3);
        assertEquals(Set.of(first), admin.resolve("cache"));

        admin.promote("cache");
        hosts.pass(3);
        assertRefused(
                "a container on the admin a holds the name cache", () -> worker.promote("cache"));
        assertEquals(Set.of(second), admin.resolve("cache"));
        assertEquals(Set.of(second), worker.resolve("cache"));
    }

    @Test
    void aWorkerReplacesAnAdminsDataOnlyAfterThatAdminsEviction() throws IOException {
        DockerHost office = hosts.join("office", admin);
        office.runWithData("cache");
        hosts.pass(3);
        office.powerOff();
        hosts.pass(30);
        admin.agent.daemon().call(Routes.FORGET, new NodeRequest("office"));
        hosts.pass(10);
        IpAddress standby = worker.runWithData("standby", "cache");
        hosts.pass(40);
        assertEquals(Set.of(), admin.resolve("cache"));
        assertRefused("warren evict", () -> worker.promote("standby"));

        admin.agent
                .daemon()
                .call(Routes.EVICT, new NodeRequest(office.agent.saved().own().id().toString()));
        hosts.pass(20);
        worker.promote("standby");
        hosts.pass(3);
        assertEquals(Set.of(standby), admin.resolve("cache"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnlistedNameKeepsLeadingToTheWorkersOwnData(boolean isAdminFirst) throws IOException {
        Map<DockerHost, IpAddress> own = new HashMap<>();
        for (DockerHost host : isAdminFirst ? List.of(admin, worker) : List.of(worker, admin)) {
            own.put(host, host.runWithData("pg"));
            hosts.pass(3);
        }
        own.forEach((host, address) -> assertEquals(Set.of(address), host.resolve("pg")));

        admin.docker.remove("pg");
        hosts.pass(3);
        assertEquals(Set.of(own.get(worker)), worker.resolve("pg"));
    }

    @Test
    void aStrayContainerOnAnAdminLeavesAWorkersDatabaseToItsProject() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress holder = worker.up("shop-cache-1", true);
        hosts.pass(3);
        admin.up("shop-cache-1", true);
        hosts.pass(3);

        assertEquals(Set.of(holder), admin.resolve(client, "cache"));
        assertEquals(
                List.of(),
                worker.problems(ProblemCode.NAME_WITHHELD).stream()
                        .filter(it -> it.summary().contains("on vps"))
                        .toList());
    }

    @Test
    void stagingOnAWorkerGetsNeitherTheRequestsNorTheRightsOfProduction() throws IOException {
        IpAddress store = admin.up("blog-store-1", false);
        IpAddress own = admin.up("blog-cache-1", false);
        IpAddress replica = worker.up("blog-cache-2", false);
        worker.up("staging-cache-1", false);
        hosts.pass(3);
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("store", "cache", null));
        hosts.pass(3);

        assertEquals(Set.of(own, replica), admin.resolve(store, "cache"));
        assertEquals(Set.of(own, replica), admin.admitted(store));
    }

    private static String claim(ServiceId scope, long priority) {
        return new NameClaim(NameClaim.key("cache"), 0, scope, NameClaim.Kind.ALL, priority, false)
                .encode();
    }

    /// Lets time pass without the worker's Docker, which would replace forged names.
    private void passOnAdmins(int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            for (DockerHost host : hosts.all) {
                if (host != worker && host.isOn()) {
                    host.docker.pass(Duration.ofSeconds(1));
                }
            }
            hosts.agents.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void noClaimBringsBackAnAdminsOldData() throws IOException {
        DockerHost office = hosts.join("office", admin);
        IpAddress old = office.runWithData("cache");
        IpAddress own = run(worker, "proxy");
        hosts.cutOff(office);
        hosts.pass(30);
        admin.runWithData("cache");
        hosts.pass(3);
        admin.promote("cache");
        admin.docker.remove("cache");
        hosts.pass(1);
        forge(own, claim(ServiceId.NONE, 1L << 34));
        admin.docker.pass(Duration.ofSeconds(1));
        hosts.agents.unite();
        passOnAdmins(40);

        assertFalse(admin.resolve("cache").contains(old));
    }

    @Test
    void aPromotionAdoptsNoOtherServiceFromAWorkersClaim() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress db = admin.up("common-db-1", false);
        forge(run(worker, "proxy"), claim(ServiceId.hashed("shop", "db"), 5));
        admin.runWithData("cache");
        admin.docker.pass(Duration.ofSeconds(1));
        admin.promote("cache");
        passOnAdmins(3);

        assertEquals(Set.of(db), admin.resolve(client, "db"));
    }

    @Test
    void stagingDataOnAWorkerStaysWithheldAndUnprivileged() throws IOException {
        IpAddress store = admin.up("blog-store-1", false);
        IpAddress holder = admin.up("blog-cache-1", true);
        hosts.pass(3);
        worker.up("staging-cache-1", true);
        hosts.pass(3);
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("store", "cache", null));
        hosts.pass(3);

        assertEquals(Set.of(holder), admin.admitted(store));
        assertRefused(
                "a container on the admin a holds the name cache",
                () -> worker.promote("staging-cache-1"));
    }

    @Test
    void promotingStagingDoesNotGiveItTheClientsOfAWorkersDatabase() throws IOException {
        worker.up("shop-cache-1", true);
        hosts.pass(3);
        admin.up("staging-cache-1", true);
        hosts.pass(3);

        assertRefused(
                "a container on a worker holds the name cache",
                () -> admin.promote("staging-cache-1"));
    }

    @Test
    void anAliasOnAWorkerKeepsItsClientsWhenStagingIsPromoted() throws IOException {
        for (DockerHost host : List.of(worker, admin)) {
            String project = host == worker ? "shop" : "staging";
            host.docker.run(
                    project + "-redis-1",
                    DockerHost.compose(project, "redis"),
                    List.of("redis", "cache"),
                    "volume-" + project);
            hosts.pass(3);
        }

        assertRefused(
                "a container on a worker holds the name cache",
                () -> admin.promote("staging-redis-1"));
    }

    @Test
    void aProjectGetsNoSeparateClaimBesideAWorkersDatabase() throws IOException {
        worker.runWithData("cache");
        hosts.pass(3);
        admin.up("shop-cache-1", true);
        hosts.pass(3);

        for (String project : Arrays.asList(null, "shop")) {
            assertRefused(
                    "a container on a worker holds the name cache",
                    () ->
                            admin.agent
                                    .daemon()
                                    .call(
                                            Routes.PROMOTE,
                                            new PromoteRequest("shop-cache-1", project, false)));
        }
    }

    @Test
    void aWorkerDoesNotChooseTheProjectOfAPromotedContainer() throws IOException {
        IpAddress client = admin.up("blog-web-1", false);
        IpAddress own = admin.up("blog-cache-1", false);
        forge(run(worker, "proxy"), claim(ServiceId.hashed("blog", "cache"), 5));
        admin.runWithData("cache");
        passOnAdmins(3);

        admin.promote("cache");
        passOnAdmins(3);

        assertEquals(Set.of(own), admin.resolve(client, "cache"));
    }

    @Test
    void aLosingClaimDoesNotFailARepeatedPromotion() throws IOException {
        IpAddress own = run(worker, "proxy");
        IpAddress holder = admin.up("shop-cache-1", true);
        hosts.pass(3);
        forge(own, claim(ServiceId.hashed("other", "cache"), 5));
        passOnAdmins(2);

        admin.promote("shop-cache-1");

        assertEquals(Set.of(holder), admin.resolve("cache"));
    }

    @Test
    void noClaimLetsAForgottenAdminsOldDataReturn() throws IOException {
        DockerHost office = hosts.join("office", admin);
        office.runWithData("cache");
        IpAddress own = run(worker, "proxy");
        office.powerOff();
        hosts.pass(30);
        admin.agent.daemon().call(Routes.FORGET, new NodeRequest("office"));
        admin.runWithData("cache");
        hosts.pass(10);
        admin.promote("cache");
        hosts.pass(3);
        forge(own, claim(ServiceId.NONE, 1L << 34));
        admin.docker.remove("cache");
        passOnAdmins(5);
        IpAddress recreated = admin.runWithData("cache");
        passOnAdmins(5);

        office.boot(hosts.agents);
        passOnAdmins(60);

        assertEquals(Set.of(recreated), admin.resolve("cache"));
    }

    @Test
    void aWorkerPromotesAnUnlistedNameWhateverAdminsHold() throws IOException {
        admin.runWithData("pg");
        worker.runWithData("pg");
        hosts.pass(3);
        IpAddress standby = worker.runWithData("standby", "pg");
        hosts.pass(5);
        worker.docker.remove("pg");
        hosts.pass(5);

        worker.promote("standby");
        hosts.pass(1);

        assertEquals(Set.of(standby), worker.resolve("pg"));
    }

    @Test
    void aWorkerCannotHideAServiceFromAProject() throws IOException {
        IpAddress client = admin.up("shop-web-1", false);
        IpAddress shared = admin.up("common-cache-1", false);
        worker.up("shop-cache-1", false);
        hosts.pass(3);

        assertTrue(admin.resolve(client, "cache").contains(shared));
    }

    @Test
    void aRuleThatNamesAProjectAdmitsNoWorker() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress cache = admin.up("shop-cache-1", false);
        worker.up("shop-cache-2", false);
        hosts.pass(3);
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "cache.shop", null));
        hosts.pass(3);

        assertEquals(Set.of(cache), admin.admitted(db));
    }

    @Test
    void labelsCountOnlyFromAWorkerThatMayShare() throws IOException {
        DockerHost sharing = add("edge", new WorkerRights(List.of(), List.of(), true, null));
        for (DockerHost host : List.of(worker, sharing)) {
            WorkerAgentsTest.share(host.agent);
        }
        hosts.agents.pass(Duration.ofSeconds(5));

        assertEquals(
                List.of(sharing.agent.container().toString()),
                admin.agent.daemon().call(Routes.SHARED).stream().map(it -> it.address()).toList());
        for (DockerHost host : List.of(worker, sharing)) {
            assertEquals(
                    host == worker,
                    host.problems(ProblemCode.NAME_HIDDEN).stream()
                            .anyMatch(it -> it.line().contains("lacks `--share`")));
        }
    }

    @Test
    void devicesNeedTheRightAndEndWithTheGatewaysName() throws IOException {
        var laptop = new DeviceRequest("laptop", null, null, null, false, null);
        assertRefused(
                "its invitation allows no devices",
                () -> worker.agent.daemon().call(Routes.ADD_DEVICE, laptop));
        Agent gateway = add("gate", new WorkerRights(List.of(), List.of(), false, "gate")).agent;
        var device = gateway.daemon().call(Routes.ADD_DEVICE, laptop).device();
        gateway.restart();
        hosts.agents.pass(Duration.ofSeconds(5));

        assertEquals("laptop.gate", device.name());
        assertEquals(Set.of(IpAddress.parse(device.address())), admin.resolve("laptop.gate"));
        assertEquals(Set.of(), admin.resolve("laptop"));
        assertEquals(device.address(), admin.agent.resolve("laptop.gate.warren.internal"));
        DnsQuery ipv6 = DnsQuery.parse(Dns.query("laptop.gate.warren.internal", "AAAA"), false);
        assertEquals(
                0,
                DnsHeader.answerCount(
                        admin.agent
                                .host()
                                .dns()
                                .answer(
                                        ipv6,
                                        List.of(NodeNetwork.GATEWAY_IPV4),
                                        MemoryDns::noUpstream)
                                .join()));
        assertNotEquals(
                device.address(), admin.agent.resolve("laptop.gate"), "may be a public name");
        assertRefused(
                "the names of the devices of gate end with .gate",
                () ->
                        admin.agent
                                .daemon()
                                .call(
                                        Routes.CREATE_NETWORK,
                                        new NetworkRequest("Gate", null, false)));
        IpAddress db = run(admin, "db");
        String why = admin.why("db", "laptop.gate");
        assertTrue(why.contains("use laptop.gate.warren.internal"), why);
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "laptop.gate", null));
        assertEquals(Set.of(IpAddress.parse(device.address())), admin.admitted(db));
        assertTrue(
                admin.agent.daemon().call(Routes.ALL_DEVICES).jsonText().contains("laptop.gate"));

        IpAddress web = admin.up("gate-web-1", false);
        gateway.daemon()
                .call(Routes.ADD_DEVICE, new DeviceRequest("web", null, null, null, false, null));
        hosts.pass(3);
        admin.agent.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "web.gate", null));
        hosts.pass(3);
        assertEquals(
                Set.of(web), admin.admitted(db), "the name now means a service of the project");

        forge(run(worker, "proxy"), "phone.gate", "phone.vps");
        assertEquals(Set.of(), admin.resolve("phone.gate"));
        assertEquals(Set.of(), admin.resolve("phone.vps"));
        assertEquals(
                "laptop.gate",
                gateway.daemon().call(Routes.REMOVE_DEVICE, new DeviceRef("laptop")).name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"warren", "backend", "shop", "a.b", "all"})
    void noDeviceCanPoseAsAMemberOfANetworkOrProject(String suffix) throws IOException {
        admin.agent
                .daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("backend", null, false));
        admin.up("shop-web-1", false);
        hosts.pass(1);
        assertRefused(
                "the names of devices cannot end with",
                () ->
                        Workers.invite(
                                admin.agent,
                                new WorkerRights(List.of(), List.of(), false, suffix)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "web*", "rule.w.invalid", ""})
    void anInvitationListsOnlyWholeNames(String name) {
        assertRefused("invalid name in --names", () -> Workers.invite(admin.agent, rights(name)));
    }
}
