// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.membership.member.NameReplica;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.AccessRequest;
import warren.control.DeviceRef;
import warren.control.Event;
import warren.control.EventReport;
import warren.control.LeaveRequest;
import warren.control.Message;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.Route;
import warren.control.Routes;
import warren.control.TrustRequest;
import warren.net.IpAddress;

/// `warren events`, with whole agents in memory.
final class EventsTest extends TrafficFixture {
    private final Map<DockerHost, Integer> seen = new HashMap<>();

    private static EventReport report(DockerHost host) throws IOException {
        return host.agent.daemon().call(Routes.EVENTS, Route.Empty.REQUEST);
    }

    /// The events since the last call for this host, without their addresses and the agent's
    /// starts.
    private List<String> next(DockerHost host) throws IOException {
        List<Event> all = report(host).events();
        return all.stream()
                .skip(Objects.requireNonNullElse(seen.put(host, all.size()), 0))
                .filter(it -> it.kind() != Event.Kind.AGENT_STARTED)
                .map(
                        it ->
                                (it.by() == null ? "-" : it.by().name())
                                        + ": "
                                        + it.describe()
                                                .replaceAll(
                                                        "[0-9]+([.][0-9]+){3}(/[0-9]+)?",
                                                        "ADDRESS"))
                .toList();
    }

    private void skip() throws IOException {
        hosts.pass(10);
        for (DockerHost host : hosts.all) {
            var _ = next(host);
        }
    }

    @Test
    void aNodeRecordsTheJoinsAfterItsOwn() throws IOException {
        hosts.pass(5);

        assertEquals(
                List.of(
                        "a: node vps was admitted from ADDRESS",
                        "-: node vps joined as a worker",
                        "a: node b was admitted from ADDRESS",
                        "-: node b joined as an admin"),
                next(admin));
        assertEquals(List.of("-: node b joined as an admin"), next(worker));
        assertEquals(List.of(), next(second));
        assertNotNull(report(second).since());
    }

    @Test
    void aNewNodeDoesNotTakeWhatItFindsForChanges() throws IOException {
        admin.runWithData("db");
        addDevice(admin, "laptop");
        admin.agent.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, false));
        setRule("db", "web");
        admin.agent.daemon().call(Routes.ROTATE_SECRET, Route.Empty.REQUEST);
        hosts.pass(5);

        DockerHost late = hosts.join("late", admin);
        hosts.pass(70);

        assertEquals(List.of(), next(late));
    }

    @Test
    void changesOfNetworksAndRulesNameOnlyTheNodeThatKnowsItMadeThem() throws IOException {
        skip();
        admin.agent.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("back", null, true));
        setRule("db", "web:5432");
        setRule("db", "web:5432");
        admin.agent.daemon().call(Routes.REMOVE_ACCESS, new AccessRequest("db", null, null));
        admin.agent.daemon().call(Routes.REMOVE_NETWORK, new NetworkRequest("back", null, false));
        hosts.pass(3);

        List<String> changes =
                List.of(
                        "internal network back was created at ADDRESS",
                        "the rule for db was set to \"web:5432\" on network warren",
                        "the rule for db was removed on network warren",
                        "network back was removed");
        assertEquals(changes.stream().map(it -> "a: " + it).toList(), next(admin));
        assertEquals(changes.stream().map(it -> "-: " + it).toList(), next(second));
    }

    @Test
    void theHistoryOfAHackedNodeOutlastsItsEvictionAndARestart() throws IOException {
        IpAddress db = run(admin, "db");
        setRule("db", "web");
        skip();
        IpAddress laptop = addDevice(second, "laptop");
        hosts.pass(2);
        refuse(admin, laptop, db, 5432);
        hosts.pass(7);
        admin.agent.host().filter().refusals.clear();
        second.agent.daemon().call(Routes.REMOVE_DEVICE, new DeviceRef("laptop"));
        hosts.pass(10);
        addDevice(second, "phone");
        hosts.pass(2);
        admin.agent.daemon().call(Routes.EVICT, new NodeRequest("b"));
        hosts.pass(10);
        admin.restartAgent(hosts.agents);
        hosts.pass(30);

        assertEquals(
                List.of(
                        "b: device laptop was added at ADDRESS on network warren",
                        "b: refused laptop (ADDRESS) at db:5432/tcp on network warren",
                        "b: device laptop was removed on network warren",
                        "b: device phone was added at ADDRESS on network warren",
                        "a: node b was evicted",
                        "a: the cluster secret was rotated to epoch 2"),
                next(admin));
        assertEquals(
                List.of("a: node b was evicted", "a: the cluster secret was rotated to epoch 2"),
                next(worker).subList(3, 5));
    }

    @Test
    void anEvictedNodeSaysWhoEvictedItAndWhen() throws IOException {
        skip();
        admin.agent.daemon().call(Routes.EVICT, new NodeRequest("b"));
        hosts.pass(60);
        second.restartAgent(hosts.agents);
        hosts.pass(60);

        assertEquals(List.of("-: node b was evicted, reportedly by a"), next(second));
        assertEquals(
                List.of(
                        "a member says that a evicted this node",
                        "this node learned of its eviction at "
                                + report(second).events().getFirst().time()),
                second.problems(ProblemCode.EVICTED).getFirst().evidence());
    }

    @Test
    void restartsRepeatNothingAndMissedChangesAreRecordedLate() throws IOException {
        admin.runWithData("db");
        addDevice(admin, "laptop");
        skip();
        second.powerOff();
        admin.restartAgent(hosts.agents);
        hosts.pass(10);
        addDevice(admin, "phone");
        worker.agent.leave(new LeaveRequest(true));
        hosts.all.remove(worker);
        second.boot(hosts.agents);
        hosts.pass(30);

        Set<String> changes =
                Set.of(
                        "a: device phone was added at ADDRESS on network warren",
                        "-: node vps left");
        assertEquals(changes, Set.of(next(admin).toArray()));
        assertEquals(changes, Set.of(next(second).toArray()));
    }

    @Test
    void aLostCacheOfNamesIsNoChange() throws IOException {
        addDevice(admin, "laptop");
        skip();
        second.agent.daemon().close();
        Files.delete(second.agent.file(NodeFiles.NAMES));
        second.restartAgent(hosts.agents);
        hosts.pass(20);

        assertEquals(List.of(), next(second));
    }

    @Test
    void aFailoverShowsBothHolders() throws IOException {
        skip();
        admin.runWithData("primary", "db");
        hosts.pass(3);
        second.runWithData("standby", "db");
        hosts.pass(5);
        second.promote("standby");
        hosts.pass(12);

        assertEquals(
                List.of(
                        "a: a container with data claimed the names db, primary on network warren",
                        "b: a container with data claimed the name standby on network warren",
                        "b: a container with data claimed the names db, standby on network warren",
                        "a: a container with data released the name db on network warren"),
                next(worker));
    }

    @Test
    void aWorkersUnlistedClaimsAreNoEventsElsewhere() throws IOException {
        skip();
        worker.runWithData("redis", "cache");
        hosts.pass(5);

        assertEquals(
                List.of("vps: a container with data claimed the name cache on network warren"),
                next(admin));
    }

    @Test
    void aRefusalIsRecordedOnceAndNotIfTheRuleAdmitsTheClient() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress one = second.up("shop-web-1", false);
        IpAddress two = second.up("shop-web-2", false);
        setRule("db", "web:80");
        skip();
        refuse(admin, one, db, 80);
        refuse(admin, one, db, 5432);
        refuse(admin, two, db, 5432);
        hosts.pass(10);
        assertEquals(
                List.of("b: refused web (ADDRESS) at db:5432/tcp on network warren"), next(admin));

        admin.restartAgent(hosts.agents);
        hosts.pass(15);
        refuse(admin, one, admin.agent.nodeAddress(), 22);
        hosts.pass(10);
        assertEquals(List.of("b: refused web (ADDRESS) at a:22/tcp"), next(admin));
    }

    @Test
    void aRefusalNamesNoCauseIfItsSenderMayUseVxlan() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress web = run(second, "web");
        setRule("db", "none");
        for (DockerHost each : List.of(admin, second)) {
            each.agent
                    .daemon()
                    .call(Routes.CHANGE_TRUST, new TrustRequest("192.168.0.0/16", false));
        }
        hosts.pass(20);
        skip();

        refuse(admin, web, db, 5432);
        hosts.pass(10);

        assertEquals(
                List.of("-: refused web (ADDRESS) at db:5432/tcp on network warren"), next(admin));
    }

    @Test
    void theLastRefusalsOfAnEvictedNodeKeepTheirNames() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress proxy = run(worker, "proxy");
        setRule("db", "none");
        skip();

        refuse(admin, proxy, db, 5432);
        admin.agent.daemon().call(Routes.EVICT, new NodeRequest("vps"));
        hosts.pass(10);

        assertEquals(
                List.of("vps: refused proxy (ADDRESS) at db:5432/tcp on network warren"),
                next(admin).stream().filter(it -> it.contains("refused")).toList());
    }

    @Test
    void aSenderThatReachesItsLimitIsMarkedOnce() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress web = run(second, "web");
        setRule("db", "none");
        skip();

        IntStream.rangeClosed(1, 64).forEach(it -> refuse(admin, web, db, it));
        hosts.pass(10);
        refuse(admin, web, db, 65);
        hosts.pass(10);

        assertEquals(
                List.of(
                        "b: refused web (ADDRESS) too often to record every attempt",
                        "b: refused web (ADDRESS) at db:65/tcp on network warren"),
                next(admin).stream().skip(64).toList());
    }

    @Test
    void theNextJobAtAnAddressIsNotBlamedForARefusal() throws IOException {
        IpAddress db = run(admin, "db");
        IpAddress address = run(admin, "first");
        setRule("db", "none");
        skip();

        refuse(admin, address, db, 5432);
        admin.docker.remove("first");
        hosts.pass(1);
        admin.docker.runAt("next", address);
        hosts.pass(10);

        assertEquals(List.of("a: refused ADDRESS at db:5432/tcp on network warren"), next(admin));
    }

    @Test
    void aRestartIsMarked() throws IOException {
        skip();
        admin.restartAgent(hosts.agents);
        hosts.pass(5);

        assertEquals(Event.Kind.AGENT_STARTED, report(admin).events().getLast().kind());
    }

    @Test
    void aQuickReplacementOfADatabaseShowsItsRelease() throws IOException {
        second.runWithData("db");
        skip();

        second.docker.remove("db");
        hosts.pass(2);
        second.runWithData("db");
        hosts.pass(10);

        assertEquals(next(second), next(admin));
    }

    @Test
    void keyRotationsAndForgottenNodesAreRecorded() throws IOException {
        skip();
        second.agent.daemon().call(Routes.ROTATE_KEY, Route.Empty.REQUEST);
        hosts.pass(30);
        second.powerOff();
        hosts.pass(60);
        admin.agent.daemon().call(Routes.FORGET, new NodeRequest("b"));
        hosts.pass(3);
        second.boot(hosts.agents);
        hosts.pass(40);

        assertEquals(
                List.of(
                        "b: node b rotated its key",
                        "-: node b expired or was forgotten",
                        "-: node b returned"),
                next(admin));
    }

    @Test
    void theHistoryIsSavedWhileTheAgentRuns() throws IOException {
        addDevice(second, "laptop");
        hosts.pass(5);

        assertEquals(
                report(admin),
                Message.read(
                        EventReport.class, Files.readAllBytes(admin.agent.file(NodeFiles.EVENTS))));
    }

    @Test
    void aDeviceThatIsMissingForAMomentIsNoChange() throws IOException {
        addDevice(second, "laptop");
        skip();
        NameReplica names = second.agent.components().gossip.names();
        NodeId id = second.agent.saved().own().id();
        List<NamedAddress> all = admin.agent.components().gossip.names().all().get(id);

        names.publish(List.of());
        assertTrue(
                admin.agent
                        .host()
                        .await(() -> !all.equals(seenBy(admin, id)), 1_000_000, 1_000_000_000L));
        assertEquals(List.of(), next(admin));
        names.publish(all);
        hosts.pass(10);

        assertEquals(List.of(), next(admin));
    }

    private static List<NamedAddress> seenBy(DockerHost host, NodeId node) {
        return assertDoesNotThrow(() -> host.agent.components()).gossip.names().all().get(node);
    }
}
