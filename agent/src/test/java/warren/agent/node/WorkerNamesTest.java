// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;
import static warren.agent.node.Workers.rights;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.host.MemoryDns;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.naming.names.Dns;
import warren.agent.node.Agents.Agent;
import warren.control.AccessRequest;
import warren.control.ClusterContainer;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.Diagnosis;
import warren.control.NetworkRequest;
import warren.control.Routes;
import warren.control.WorkerRights;
import warren.net.IpAddress;

/// What other nodes accept of a worker's names.
final class WorkerNamesTest extends AdminAndWorker {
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
        var qualified = new DeviceRequest("laptop.gate", null, null, null, false, null);
        assertEquals(
                "laptop.gate", gateway.daemon().call(Routes.ADD_DEVICE, qualified).device().name());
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
