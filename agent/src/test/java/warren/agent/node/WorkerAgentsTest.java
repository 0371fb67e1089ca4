// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.container.Availability;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.container.Share;
import warren.agent.machine.host.JoinHandler;
import warren.agent.machine.host.Stubs;
import warren.agent.machine.tunnel.KeyOwners;
import warren.agent.membership.invitation.Invitations;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.join.JoinServer;
import warren.agent.membership.join.Rejoiner;
import warren.agent.naming.discovery.Descriptions;
import warren.agent.naming.discovery.EncodedDescription;
import warren.agent.node.Agents.Agent;
import warren.cluster.join.InvitationId;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinResponder;
import warren.cluster.join.Redemption;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.FastCurves;
import warren.cluster.node.Member;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.control.AccessRequest;
import warren.control.Diagnosis;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.LeaveRequest;
import warren.control.NetworkRequest;
import warren.control.NewInvitation;
import warren.control.NodeRequest;
import warren.control.RefusedException;
import warren.control.RevokeRequest;
import warren.control.Routes;
import warren.control.WorkerRights;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Agents that join as workers, on in-memory machines with real state files.
@ExtendWith(FastCurves.class)
final class WorkerAgentsTest {
    @AutoClose private Agents agents;
    private Agent admin;
    private Agent worker;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        admin = agents.init("home");
        worker = join("vps", invite());
    }

    private NewInvitation invite() throws IOException {
        return invite(Nodes.LIMITS);
    }

    private NewInvitation invite(WorkerLimits limits) throws IOException {
        return admin.components()
                .joins
                .invitations
                .create(new InviteRequest(null, null), null, limits);
    }

    private Agent join(String name, NewInvitation invitation) throws IOException {
        Agent agent = agents.new Agent(name);
        agent.join(new JoinRequest(invitation.invitation(), name, List.of(), false, null, null));
        return agent;
    }

    private static List<Integer> tags(Agent agent) throws IOException {
        return agent.components().gossip.keyring().tags();
    }

    @Test
    void aWorkerFollowsRotationsAndEvictionsAcrossRestarts() throws IOException {
        Agent runner = join("runner", invite());
        agents.attachAll();
        agents.settle();

        admin.daemon().call(Routes.EVICT, new NodeRequest("runner"));
        agents.destroy(runner);
        worker.restart();
        admin.daemon().call(Routes.ROTATE_SECRET);
        agents.pass(Duration.ofSeconds(15));
        worker.restart();
        agents.settle();

        assertEquals(tags(admin), tags(worker));
        assertEquals(1, worker.components().gossip.view().members().size());
        assertEquals(Nodes.LIMITS, worker.components().gossip.view().own().content().limits());
    }

    @Test
    void aWorkerOutsideTheDefaultNetworkAttachesOnlyToItsOwn() throws IOException {
        admin.daemon()
                .call(Routes.CREATE_NETWORK, new NetworkRequest("ci", "10.100.193.0/24", false));
        Agent runner =
                Workers.add(
                        agents,
                        "runner",
                        admin,
                        new WorkerRights(List.of("ci"), List.of(), false, null));
        runner.restart();
        IpAddress job = IpAddress.parse("10.100.193.9");
        MemoryContainer.start(runner, "job", job, null);
        agents.pass(Duration.ofSeconds(5));

        assertEquals(runner.saved().own().id(), admin.components().core.map().get().owner(job));
        String line = Diagnosis.of(assertThrows(RefusedException.class, runner::attach)).line();
        assertTrue(line.contains("its invitation does not list the network warren"), line);
    }

    @Test
    void noFileOfAWorkerHasAClusterSecret() throws IOException {
        admin.daemon().call(Routes.ROTATE_SECRET);
        agents.pass(Duration.ofSeconds(15));
        assertEquals(tags(admin), tags(worker));

        for (ClusterSecret secret : admin.components().gossip.keyring().clusterSecrets()) {
            String wanted = new String(secret.toBytes(), ISO_8859_1);
            assertTrue(allFiles(admin).contains(wanted));
            assertFalse(allFiles(worker).contains(wanted));
        }
    }

    private static String allFiles(Agent agent) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(agent.file(""))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    @Test
    void aWorkerSendsAdministrationToAnAdmin() {
        Daemon api = worker.daemon();
        for (Executable request :
                List.<Executable>of(
                        () -> api.call(Routes.TOKEN),
                        () -> api.call(Routes.CREATE_INVITATION, new InviteRequest(null, null)),
                        () -> api.call(Routes.ROTATE_SECRET),
                        () -> api.call(Routes.FORCE_EVICT, new NodeRequest("home")),
                        () -> api.call(Routes.CREATE_NETWORK, new NetworkRequest("a", null, false)),
                        () -> api.call(Routes.SET_ACCESS, new AccessRequest("db", "*", null)))) {
            String line = Diagnosis.of(assertThrows(RefusedException.class, request)).line();
            assertTrue(line.contains("run this command on an admin"), line);
        }
    }

    @Test
    void aRuleFromAnAdminIsConfirmedByAWorker() throws IOException {
        agents.pass(Duration.ofSeconds(5));
        admin.daemon().call(Routes.SET_ACCESS, new AccessRequest("db", "web", null));
        assertEquals(1, worker.daemon().call(Routes.ACCESS).size());
    }

    @Test
    void anInvitationStillAdmitsOnlyAWorkerAfterTheIssuersRestart() throws IOException {
        NewInvitation invitation = invite();
        assertFalse(Files.exists(admin.file(NodeFiles.INVITATIONS)), "0.3.0 would redeem it");
        admin.restart();

        assertTrue(join("runner", invitation).components().gossip.view().own().isWorker());
    }

    @Test
    void theSecretsOfTheOtherRoleCountAsDamage() throws IOException {
        admin.daemon().close();
        Files.copy(
                worker.file(NodeFiles.SECRETS),
                admin.file(NodeFiles.SECRETS),
                StandardCopyOption.REPLACE_EXISTING);
        admin.restart();

        String status = admin.status().jsonText();
        assertTrue(status.contains("it belongs to a worker"), status);
    }

    /// Attaches a container that shares a label, as if Docker had reported it.
    @CanIgnoreReturnValue
    static Share share(Agent node) throws IOException {
        node.attach();
        EncodedDescription description =
                Descriptions.of(node.name().hashCode(), node.name(), Map.of("traefik.rule", "x"));
        node.components().discovery.own().set(List.of(description));
        var availability =
                new Availability(
                        true,
                        Readiness.READY,
                        List.of(description.toShare(Readiness.READY)),
                        false);
        node.components()
                .dataPlane
                .attachments
                .setNames(
                        Map.of(
                                node.name(),
                                new ContainerNames(
                                        "web",
                                        List.of(),
                                        "warren",
                                        availability,
                                        Map.of(),
                                        Set.of(),
                                        ComposeProject.NONE,
                                        DataSet.NONE,
                                        "")));
        return availability.shares().getFirst();
    }

    @Test
    void aCredentialForTheOtherRoleIsRefused() throws IOException {
        Workers.assertRefused(
                "this node is an admin", () -> Workers.join(admin, invite().invitation()));
        Workers.assertRefused(
                "warren secret rotate",
                () -> Workers.join(worker, admin.daemon().call(Routes.TOKEN).token()));
        String forAdmin =
                admin.daemon()
                        .call(Routes.CREATE_INVITATION, new InviteRequest(null, null))
                        .invitation();
        Workers.assertRefused("warren invite revoke", () -> Workers.join(worker, forAdmin));
        assertTrue(Workers.join(worker, invite().invitation()).alreadyMember());
    }

    @Test
    void aRevokedInvitationAdmitsNoWorkerThatHasRedeemedIt() throws IOException {
        NewInvitation invitation = invite();
        NodeId holder = Nodes.identity(77).id();
        Invitations issuer = admin.components().joins.invitations;
        assertInstanceOf(
                Redemption.GrantedToWorker.class,
                issuer.redeem(InvitationId.parse(invitation.id()), holder));
        assertEquals(Nodes.LIMITS, issuer.invitedAs(holder));
        admin.daemon().call(Routes.REVOKE_INVITATION, new RevokeRequest(invitation.id()));
        assertNull(issuer.invitedAs(holder));
    }

    @Test
    void anEvictedWorkerDoesNotTakeANewInvitationForSuccess() throws IOException {
        agents.pass(Duration.ofSeconds(10));
        admin.daemon().call(Routes.EVICT, new NodeRequest("vps"));
        Workers.assertRefused("evicted", () -> Workers.join(worker, invite().invitation()));
    }

    @Test
    void theAdviceAfterAFailedJoinKeepsTheRole() throws IOException {
        NewInvitation invitation = invite();
        admin.daemon().call(Routes.REVOKE_INVITATION, new RevokeRequest(invitation.id()));
        Workers.assertRefused("`warren invite --worker`", () -> join("late", invitation));
    }

    @Test
    void aWorkerIgnoresItsTrustSetting() throws IOException {
        worker.configure("trust = 192.168.0.0/16\n");
        agents.attachAll();
        agents.settle();
        assertEquals(List.of(), worker.components().gossip.view().own().content().trusted());
        assertEquals(List.of(), worker.daemon().call(Routes.TRUST).subnets());
    }

    @Test
    void aWorkersSubnetNeverBecomesAnotherNetwork() throws IOException {
        Daemon api = admin.daemon();
        String subnet = "10.100.200.0/24";
        api.call(Routes.CREATE_NETWORK, new NetworkRequest("ci", subnet, false));
        var rights = new WorkerRights(List.of("ci"), List.of(), false, null);
        String template = Workers.invite(admin, rights).invitation();
        Agent runner = Workers.add(agents, "runner", admin, rights);
        var remove = new NetworkRequest("ci", null, false);
        api.call(Routes.REMOVE_NETWORK, remove);
        var vault = new NetworkRequest("vault", subnet, false);
        Workers.assertRefused(
                "the worker runner may use that subnet",
                () -> api.call(Routes.CREATE_NETWORK, vault));
        assertEquals(
                subnet,
                api.call(Routes.CREATE_NETWORK, remove).get().networks().getFirst().subnet());

        api.call(Routes.REMOVE_NETWORK, remove);
        runner.leave(new LeaveRequest(false));
        agents.pass(Duration.ofMinutes(10));
        api.call(Routes.CREATE_NETWORK, vault);
        Workers.assertRefused(
                "belongs to another network",
                () -> Workers.join(agents.new Agent("late"), template));
    }

    @Test
    void aNewNetworkAvoidsAWorkersUnnamedSubnet() throws IOException {
        NetworkTable table = admin.components().gossip.networks().table();
        int first = table.pick("vault", _ -> true).orElseThrow();
        join(
                "runner",
                invite(
                        new WorkerLimits(
                                Nodes.LIMITS.overlay(),
                                Map.of(first, WorkerLimits.UNNAMED),
                                Set.of(),
                                false,
                                null)));

        admin.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("vault", null, false));

        assertNull(admin.components().gossip.networks().table().owner(first));
    }

    @Test
    void aWorkerBelievesNoAdminThatItDoesNotKnow() throws IOException {
        worker.powerOff();
        Agent office = agents.join("office", admin);
        admin.powerOff();
        worker.restart();
        var seeds = JoinAddress.tcp(Rejoiner.addresses(office.saved().own()));

        assertThrows(
                JoinDialer.NotJoinedException.class,
                () -> worker.components().core.rejoiner().joinAt(seeds, null));
    }

    /// A worker that forwards a join could answer its second connection.
    @Test
    void aNewWorkerBelievesOnlyTheIssuerOfItsInvitation() throws IOException {
        Agent office = agents.join("office", admin);
        JoinServer issuer = admin.components().joins.server;
        JoinServer other = office.components().joins.server;
        JoinResponder.Cluster lying =
                Stubs.of(
                        JoinResponder.Cluster.class,
                        (_, method, args) ->
                                method.invoke(
                                        method.getName().equals("invitedAs") ? issuer : other,
                                        args));
        SavedNode saved = office.saved();
        List<ClusterSecret> secrets = office.components().gossip.keyring().clusterSecrets();
        var connections = new AtomicInteger();
        Agent forwarder = agents.new Agent("forwarder");
        forwarder
                .host()
                .listen(
                        51821,
                        new JoinHandler() {
                            @Override
                            public JoinResponder responder() {
                                return connections.getAndIncrement() == 0
                                        ? issuer.responder()
                                        : new JoinResponder(
                                                saved.cluster().id(),
                                                secrets,
                                                saved.identity(),
                                                lying,
                                                office.host().random());
                            }

                            @Override
                            public void install(JoinAction.Install wanted, IpAddress source)
                                    throws IOException {
                                other.install(wanted, source);
                            }
                        });
        var request =
                new JoinRequest(
                        invite().invitation(),
                        "late",
                        List.of(),
                        false,
                        forwarder.host().address().toString(),
                        null);

        assertThrows(RefusedException.class, () -> agents.new Agent("late").join(request));
        assertEquals(2, connections.get());
    }

    @Test
    void anAdminsAddressInsideAWorkersBlockIsNeverAllowedForTheWorker() throws IOException {
        Agent office = agents.join("office", admin);
        worker.attach();
        agents.pass(Duration.ofSeconds(10));
        IpAddress address = IpAddress.v4((int) worker.container().low() + 5);
        MemoryContainer.start(office, "db", address, null);
        agents.pass(Duration.ofSeconds(10));

        var map = admin.components().core.map().get();
        List<IpPrefix> allowed = map.allowedIps(worker.components().gossip.view().own());
        assertTrue(
                map.blocks(worker.components().gossip.view().own()).stream()
                        .anyMatch(it -> it.contains(address)));
        assertTrue(allowed.stream().anyMatch(it -> it.contains(worker.container())));
        for (IpAddress each :
                List.of(address, NodeAddress.container(map.cluster().id(), address))) {
            assertFalse(allowed.stream().anyMatch(it -> it.contains(each)));
        }
    }

    @Test
    void aWorkerThatAnnouncesAnAdminsKeyNeverGetsATurn() throws IOException {
        NodeRecord honest = admin.saved().own();
        NodeRecord own = worker.saved().own();
        NodeRecord copy =
                NodeRecord.sign(
                        own.content().withWireguardKey(honest.content().wireguardKey()),
                        worker.saved().identity(),
                        admin.saved().cluster().id());
        Member ofAdmin = worker.components().gossip.view().members().getFirst();
        Member ofWorker = new Member(copy, worker.nodeAddress(), ofAdmin.state(), 0);
        var owners = new KeyOwners(admin.components().core.files());
        for (int turn = 0; turn < 3; turn++) {
            assertEquals(
                    List.of(ofAdmin),
                    owners.owning(
                            List.of(ofWorker, ofAdmin),
                            own.content().wireguardKey(),
                            turn * KeyOwners.TURN_NANOS));
        }
    }
}
