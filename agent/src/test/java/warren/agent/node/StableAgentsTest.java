// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.host.MemoryDns;
import warren.agent.machine.host.MemoryTranslator;
import warren.agent.naming.names.Dns;
import warren.agent.naming.names.NameView;
import warren.cluster.node.FastCurves;
import warren.control.DetachRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.Routes;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;

/// Whole agents in memory, of which `a` has a client of the service `app`. The test plays Docker.
@ExtendWith(FastCurves.class)
class StableAgentsTest {
    @AutoClose private Agents agents;

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents.Agent a;
    private Agents.Agent b;
    private Agents.Agent c;
    private MemoryTranslator kernel;

    @BeforeEach
    void threeNodes() throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        agents.pass(Duration.ofSeconds(10));
        agents.attachAll();
        agents.pass(Duration.ofSeconds(70));
        kernel = a.host().openTranslator();
        setState(b, Readiness.READY);
        setState(c, Readiness.READY);
    }

    private void setState(Agents.Agent node, Readiness state) throws IOException {
        var names =
                new ContainerNames(
                        "app",
                        List.of(),
                        "warren",
                        Availability.of(state),
                        Map.of(),
                        Set.of(),
                        ComposeProject.NONE,
                        DataSet.NONE,
                        "");
        node.components().dataPlane.attachments.setNames(Map.of(node.name(), names));
        agents.pass(Duration.ofSeconds(2));
    }

    private String resolve() {
        return resolve("app");
    }

    private String resolve(String name) {
        var query = DnsQuery.parse(Dns.query(name + ".vip.warren.internal", "A"), false);
        CompletableFuture<byte[]> response =
                a.host().dns().answer(query, List.of(a.container()), MemoryDns::noUpstream);
        for (int i = 0; i < 20 && !response.isDone(); i++) {
            agents.pass(Duration.ofMillis(100));
        }
        return Dns.read(response.getNow(null));
    }

    private Set<IpAddress> replicas(String address) {
        return Set.copyOf(kernel.history.getLast().get(IpAddress.parse(address)));
    }

    /// The agent of `a` crashes before it has saved that `b` is dead, so `b` becomes suspect again.
    private void loseBAndCrash() throws IOException {
        byte[] records = Files.readAllBytes(a.file(NodeFiles.RECORDS));
        b.powerOff();
        agents.pass(Duration.ofSeconds(30));
        kernel.history.clear();
        a.kill();
        Files.write(a.file(NodeFiles.RECORDS), records);
        a.restart();
        assertEquals("suspect", a.peerStates().get("b"));
    }

    @Test
    void theAddressWorksAgainAfterLeaveAndJoinWithoutAnotherLookup() throws IOException {
        String address = resolve();
        a.daemon().call(Routes.LEAVE, new LeaveRequest(true));
        assertFalse(
                Files.readString(a.runDirectory().resolve("backup/stable-addresses.json"))
                        .contains(c.container().toString()));
        setState(c, Readiness.STOPPING);
        kernel.history.clear();

        a.join(
                new JoinRequest(
                        b.daemon().call(Routes.TOKEN).token(), "a", List.of(), false, null, null));
        a.attach();
        agents.pass(Duration.ofSeconds(10));

        assertEquals(Set.of(b.container()), replicas(address));
    }

    @Test
    void theAddressFollowsReadiness() throws IOException {
        assertEquals(List.of(), kernel.history);
        String address = resolve();
        assertEquals(Set.of(b.container(), c.container()), replicas(address));
        setState(b, Readiness.STOPPING);
        assertEquals(Set.of(c.container()), replicas(address));
        assertEquals(address, resolve());
        assertEquals(2, kernel.history.size());
    }

    @Test
    void aKnownNameIsAnsweredAtOnceAndCheckedAfterwards() {
        String address = resolve();
        agents.pass(Duration.ofSeconds(2));
        int attempts = kernel.attempts;
        var query = DnsQuery.parse(Dns.query("app.vip.warren.internal", "A"), false);
        CompletableFuture<byte[]> response =
                a.host().dns().answer(query, List.of(a.container()), MemoryDns::noUpstream);
        assertTrue(response.isDone());
        assertEquals(address, Dns.read(response.join()));
        agents.pass(Duration.ofMillis(100));
        assertEquals(attempts + 1, kernel.attempts);
    }

    @Test
    void aRestartNeverBringsBackADeadNodesReplica() throws IOException {
        String address = resolve();
        loseBAndCrash();
        agents.pass(Duration.ofSeconds(60));
        assertEquals(
                List.of(Map.of(IpAddress.parse(address), List.of(c.container()))), kernel.history);
    }

    @Test
    void aNameResolvesOnlyOnceItsRulesAreLoaded() {
        kernel.failure = "nft failed";
        assertEquals("SERVFAIL", resolve());
        agents.pass(Duration.ofSeconds(5));
        assertTrue(ProblemCode.STABLE_ADDRESS_FAILED.isIn(a.diagnoses()));
        kernel.failure = null;
        assertEquals(2, replicas(resolve()).size());
        assertFalse(ProblemCode.STABLE_ADDRESS_FAILED.isIn(a.diagnoses()));
    }

    @Test
    void namesStillResolveIfFlowsCannotMove() throws IOException {
        String address = resolve();
        kernel.cannotMoveFlows = true;
        b.powerOff();
        agents.pass(Duration.ofSeconds(30));
        assertEquals(address, resolve());
        assertEquals(Set.of(c.container()), replicas(address));
        assertEquals(2, kernel.history.size(), "a retry does not load the rules again");
        assertTrue(ProblemCode.STABLE_ADDRESS_FAILED.isIn(a.diagnoses()));
        kernel.cannotMoveFlows = false;
        agents.pass(Duration.ofSeconds(3));
        assertFalse(ProblemCode.STABLE_ADDRESS_FAILED.isIn(a.diagnoses()));
    }

    @Test
    void aReplicaThatCameAndWentWhileFlowsCouldNotMoveLosesItsFlows() throws IOException {
        resolve();
        kernel.cannotMoveFlows = true;
        setState(b, Readiness.UNHEALTHY);
        setState(a, Readiness.READY);
        setState(a, Readiness.UNHEALTHY);
        setState(b, Readiness.READY);

        kernel.keptFlows.clear();
        kernel.cannotMoveFlows = false;
        agents.pass(Duration.ofSeconds(3));
        assertEquals(List.of(Set.of(b.container(), c.container())), kernel.keptFlows);
    }

    @Test
    void whyListsTheReplicasThatTheAddressLeavesOut() throws IOException {
        setState(b, Readiness.STOPPING);
        NameView view = a.components().dataPlane.names.viewOf(List.of(a.container()));
        assertEquals(Set.of(b.container(), c.container()), Set.copyOf(view.replicas("app.vip")));
        assertEquals(List.of(c.container()), view.answer("app.vip"));
    }

    @Test
    void aFailedUpdateLeavesTheEarlierNamesResolving() throws IOException {
        String address = resolve();
        kernel.failure = "nft failed";
        setState(b, Readiness.STOPPING);
        assertEquals(address, resolve());
        assertEquals("SERVFAIL", resolve("db"));
        int before = kernel.attempts;
        for (int i = 0; i < 10; i++) {
            var _ =
                    a.host()
                            .dns()
                            .answer(
                                    DnsQuery.parse(
                                            Dns.query("app.vip.warren.internal", "A"), false),
                                    List.of(a.container()),
                                    MemoryDns::noUpstream);
            agents.pass(Duration.ofMillis(100));
        }
        assertTrue(kernel.attempts - before <= 2, "queries do not hasten the retries");
    }

    @Test
    void flowsStayWithADrainingReplicaUntilItIsGone() throws IOException {
        resolve();
        setState(b, Readiness.STOPPING);
        assertEquals(List.of(), kernel.keptFlows);
        b.daemon().call(Routes.DETACH, new DetachRequest("b"));
        agents.pass(Duration.ofSeconds(2));
        assertEquals(List.of(Set.of(c.container())), kernel.keptFlows);
    }

    @Test
    void whileADeadNodeIsSuspectOtherChangesStillApply() throws IOException {
        setState(a, Readiness.READY);
        String address = resolve();
        loseBAndCrash();
        agents.pass(Duration.ofMillis(500));
        String further = resolve("a");
        assertTrue(further.startsWith("247."), further);
        setState(a, Readiness.STOPPING);
        assertEquals(Set.of(c.container()), replicas(address));
        agents.pass(Duration.ofSeconds(60));
        assertTrue(
                kernel.history.stream()
                        .noneMatch(it -> it.get(IpAddress.parse(address)).contains(b.container())),
                kernel.history::toString);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, true", "2, 2, false", "1, 2, false"}) // the kernel reuses inodes
    void aDisconnectedClientKeepsItsNamesAsLongAsItsNamespace(
            int inode, int cookie, boolean sameNamespace) throws IOException {
        String address = resolve();
        a.daemon().call(Routes.DETACH, new DetachRequest("a"));
        agents.pass(Duration.ofSeconds(1));
        a.restart();
        agents.pass(Duration.ofSeconds(40));
        kernel.history.clear();
        kernel.namespace = new AddressTranslator.Namespace(new NamespaceId(1, inode), cookie);
        a.attach();
        agents.pass(Duration.ofSeconds(2));
        assertEquals(
                sameNamespace ? List.of(Set.of(IpAddress.parse(address))) : List.of(),
                kernel.history.stream().map(Map::keySet).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"UNHEALTHY", "PAUSED"})
    void flowsLeaveAReplicaThatDoesNotServe(Readiness state) throws IOException {
        resolve();
        setState(b, state);
        assertEquals(List.of(Set.of(c.container())), kernel.keptFlows);
    }

    @Test
    void theFlowOfAnOpenConnectionMovesOnceTheClientGivesItUp() throws IOException {
        resolve();
        kernel.hasOpenConnections = true;
        b.powerOff();
        agents.pass(Duration.ofSeconds(60));
        kernel.keptFlows.clear();

        kernel.hasOpenConnections = false;
        agents.pass(Duration.ofSeconds(4));
        assertEquals(List.of(Set.of(c.container())), kernel.keptFlows);
        agents.pass(Duration.ofSeconds(60));
        assertEquals(1, kernel.keptFlows.size(), "nothing is left to move");
        assertFalse(ProblemCode.STABLE_ADDRESS_FAILED.isIn(a.diagnoses()));
    }

    @Test
    void aReplicaWithoutIpv6HasNoAaaaRecord() throws IOException {
        DnsQuery query = DnsQuery.parse(Dns.query("app.warren.internal", "AAAA"), false);
        Supplier<Integer> records =
                () ->
                        DnsHeader.answerCount(
                                a.host()
                                        .dns()
                                        .answer(
                                                query,
                                                List.of(a.container()),
                                                MemoryDns::noUpstream)
                                        .join());
        assertEquals(2, records.get());

        b.host().containers().ipv4Only.add(b.container());
        agents.pass(Duration.ofMinutes(2));
        assertEquals(1, records.get());

        c.host().containers().ipv4Only.add(c.container());
        c.restart();
        agents.pass(Duration.ofSeconds(10));
        assertEquals(0, records.get());
        assertEquals(2, a.resolve("app").split("[ ,]+", -1).length);
    }
}
