// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;
import static warren.agent.node.Workers.rights;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.diagnostics.remote.Request;
import warren.agent.machine.container.Ports;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.naming.access.GrantMessage;
import warren.agent.naming.discovery.DescriptionMessage;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;
import warren.cluster.policy.WorkerPolicy;
import warren.control.NetworkRequest;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.control.WorkerRights;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// What an admin's agent answers a worker. The worker may use only the network `ci`, and `db` is on
/// the default network. A second admin gets each answer that the worker is denied.
@ExtendWith(FastCurves.class)
final class WorkerRequestsTest {
    @AutoClose private Agents agents;
    private Agent home;
    private Agent office;
    private Agent worker;
    private MemoryContainer db;
    private MemoryContainer cache;
    private MemoryContainer job;
    private final List<byte[]> received = new ArrayList<>();
    private long number;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        home = agents.init("home");
        office = agents.join("office", home);
        home.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("ci", "10.100.192.0/24", false));
        agents.pass(Duration.ofSeconds(5));
        worker =
                Workers.add(
                        agents,
                        "runner",
                        home,
                        new WorkerRights(List.of("ci"), List.of("job"), false, null));
        agents.pass(Duration.ofSeconds(5));
        db = MemoryContainer.start(home, "db", null, "secretclient");
        cache = MemoryContainer.start(home, "cache", IpAddress.parse("10.100.192.9"), "job");
        job = MemoryContainer.start(worker, "job", IpAddress.parse("10.100.192.10"), null);
        home.host().namespaces().listen(cache.address(), true, "0.0.0.0", 80);
        agents.pass(Duration.ofSeconds(20));
        for (Agent each : List.of(office, worker)) {
            each.components()
                    .core
                    .socket()
                    .subscribe(
                            it -> it,
                            _ -> WorkerPolicy.Input.RESPONSE,
                            (_, it) -> received.add(it));
        }
    }

    /// Sends a datagram to `home` as a modified agent would, and returns what comes back.
    private List<byte[]> send(Agent from, byte[] datagram) throws IOException {
        received.clear();
        from.components().core.socket().send(home.nodeAddress(), datagram);
        agents.pass(Duration.ofSeconds(5));
        return List.copyOf(received);
    }

    /// Null if there is no response.
    private String ask(Agent from, Request<?> request) throws IOException {
        long id = ++number;
        return send(from, DiagnosticDatagram.request(id, request.encode().question().json()))
                .stream()
                .filter(
                        it ->
                                DiagnosticDatagram.isResponse(it)
                                        && DiagnosticDatagram.number(it) == id)
                .map(it -> new String(DiagnosticDatagram.json(it), UTF_8))
                .findFirst()
                .orElse(null);
    }

    private static NodeId id(Agent agent) throws IOException {
        return agent.saved().own().id();
    }

    @Test
    void aWorkerLearnsNothingAboutThirdNodesOrOtherNetworks() throws IOException {
        Ports http = Ports.parse(":80");
        for (Request<?> request :
                List.of(
                        new Request.Why(db.address(), "office"),
                        new Request.Knock(id(worker), false),
                        new Request.Ping(id(office)),
                        new Request.Paths(List.of(id(office).toString())),
                        new Request.Side(id(office), null, null),
                        new Request.Side(id(worker), db.address(), null),
                        new Request.Access(job.address(), null, db.address(), http),
                        new Request.Access(null, id(office), cache.address(), http),
                        new Request.Locate("db"),
                        new Request.Invitations(id(office)))) {
            assertNotNull(ask(office, request), request::toString);
            assertNull(ask(worker, request), request::toString);
        }
        var rules = new Request.Rules(List.of(db.address().toString(), cache.address().toString()));
        assertTrue(ask(office, rules).contains("secretclient"));
        String answer = ask(worker, rules);
        assertTrue(answer.contains("job") && !answer.contains("secretclient"), answer);
    }

    @Test
    void aWorkerDiagnosesItsOwnConnections() throws IOException {
        for (Agent asking : agents.all()) {
            WhyResult why = asking.daemon().call(Routes.WHY, new WhyRequest("job", "cache:80"));
            assertTrue(why.good(), why::jsonText);
        }
        assertTrue(worker.daemon().call(Routes.WHY, new WhyRequest(null, "home")).good());
        assertRefused(
                "run this command on an admin, or on home",
                () -> worker.daemon().call(Routes.WHY, new WhyRequest("cache", "job")));
        assertEquals(List.of(), worker.diagnoses());
        assertEquals(List.of(), worker.daemon().call(Routes.DOCTOR).diagnoses());
    }

    @Test
    void aWorkerGetsGrantsOnlyOnItsNetworks() throws IOException {
        var inside = new NamedAddress("cache", cache.address());
        Set<NamedAddress> wanted = Set.of(inside, new NamedAddress("db", db.address()));
        assertEquals(wanted, grants(office, wanted));
        assertEquals(Set.of(inside), grants(worker, wanted));
    }

    private Set<NamedAddress> grants(Agent from, Set<NamedAddress> wanted) throws IOException {
        // The first response makes the real agent send a request, which changes the token.
        var _ = send(from, new GrantMessage.Request(1, -1, wanted, Set.of()).encode());
        var retry =
                (GrantMessage.Retry)
                        GrantMessage.parse(
                                send(
                                                from,
                                                new GrantMessage.Request(1, -1, wanted, Set.of())
                                                        .encode())
                                        .getFirst());
        byte[] request = new GrantMessage.Request(2, retry.token(), wanted, Set.of()).encode();
        return ((GrantMessage.Granted) GrantMessage.parse(send(from, request).getFirst())).grants();
    }

    @Test
    void aWorkerAsksAboutRulesOnlyOnItsNetworks() throws IOException {
        for (MemoryContainer target : List.of(cache, db)) {
            // An admission query without names; see protocols.md.
            byte[] query =
                    new WireWriter()
                            .u8(7)
                            .u64(1)
                            .put(target.address().toBytes())
                            .put(new byte[8])
                            .toBytes();
            assertEquals(1, send(office, query).size());
            assertEquals(target.equals(cache) ? 1 : 0, send(worker, query).size());
        }
    }

    @Test
    void aWorkerBlocksTheRemovalOnlyOfItsOwnNetworks() throws IOException {
        var vault = new NetworkRequest("vault", "10.100.200.0/24", false);
        home.daemon().call(Routes.CREATE_NETWORK, vault);
        agents.pass(Duration.ofSeconds(5));
        var forged = List.of(new NamedAddress("job", IpAddress.parse("10.100.200.9")));
        worker.components().gossip.names().publish(forged);
        agents.pass(Duration.ofMillis(500));
        assertEquals(forged, home.components().gossip.names().all().get(id(worker)));
        assertEquals(
                "vault",
                home.daemon().call(Routes.REMOVE_NETWORK, vault).networks().getFirst().name());
    }

    @Test
    void aWorkerReadsLabelsOnlyOnItsNetworks() throws IOException {
        Agent other = Workers.add(agents, "vps", home, rights());
        other.components()
                .core
                .socket()
                .subscribe(it -> it, _ -> WorkerPolicy.Input.RESPONSE, (_, it) -> received.add(it));
        var share = WorkerAgentsTest.share(home);
        agents.pass(Duration.ofSeconds(10));
        byte[] request = new DescriptionMessage.Request(share.id(), share.hash(), 0).encode();

        assertEquals(1, send(other, request).size());
        assertEquals(0, send(worker, request).size());
    }

    /// The ruleset changes before the tunnel does.
    @Test
    void anAddressCountsAsAnAdminsOnlyOnceTheTunnelRefusesItFromTheWorker() throws IOException {
        IpAddress disputed = IpAddress.parse("10.100.192.100");
        agents.cutOff(office);
        agents.pass(Duration.ofSeconds(30));
        MemoryContainer.start(worker, "early", disputed, null);
        agents.pass(Duration.ofSeconds(10));
        var ofWorker = worker.host().tunnel().publicKey();
        assertEquals(ofWorker, home.host().tunnel().route(disputed));
        MemoryContainer.start(office, "late", disputed, null);
        List<Boolean> loads = new ArrayList<>();
        home.host()
                .filter()
                .onLoad(
                        () -> {
                            if (home.host().filter().rules().workers().admins().stream()
                                    .anyMatch(it -> it.contains(disputed))) {
                                loads.add(ofWorker.equals(home.host().tunnel().route(disputed)));
                            }
                        });

        agents.unite();
        agents.pass(Duration.ofSeconds(60));
        assertEquals(Set.of(false), Set.copyOf(loads));
    }

    @Test
    void theRulesetListsOnlyAdminsAndOnlyWhileThereIsAWorker() throws IOException {
        office.attach();
        agents.pass(Duration.ofSeconds(5));
        List<IpPrefix> admins = home.host().filter().rules().workers().admins();
        for (IpAddress address : List.of(office.container(), office.nodeAddress())) {
            assertTrue(admins.stream().anyMatch(it -> it.contains(address)));
        }
        for (IpAddress address : List.of(job.address(), worker.nodeAddress())) {
            assertFalse(admins.stream().anyMatch(it -> it.contains(address)));
        }

        home.daemon().call(Routes.EVICT, new NodeRequest("runner"));
        agents.pass(Duration.ofSeconds(60));
        assertNull(home.host().filter().rules().workers().admins());
    }

    @Test
    void aGrantThatAWorkerKeepsClosesItsAddressOnlyToWorkers() throws IOException {
        assertEquals(1, grants(worker, Set.of(new NamedAddress("cache", cache.address()))).size());
        worker.kill();
        cache.stop();
        MemoryContainer.start(home, "other", cache.address(), null);
        agents.pass(Duration.ofSeconds(10));

        assertEquals(List.of(cache.address()), home.host().filter().rules().access().quarantined());
        assertEquals(
                List.of(cache.address()), home.host().filter().rules().workers().openToAdmins());
    }
}
