// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static warren.agent.node.Workers.assertRefused;
import static warren.agent.node.Workers.rights;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
import warren.agent.machine.host.MemoryInternet;
import warren.agent.machine.host.MemoryInternet.Uplink;
import warren.agent.node.Agents.Agent;
import warren.cluster.join.Invitation;
import warren.cluster.node.Capability;
import warren.cluster.node.FastCurves;
import warren.cluster.node.HostPort;
import warren.control.InitRequest;
import warren.control.InviteRequest;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.NetworkRequest;
import warren.control.NewInvitation;
import warren.control.NodeRequest;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WorkerInviteRequest;

/// Admins behind symmetric NATs whose only public node is a worker, as whole agents in virtual
/// time.
@ExtendWith(FastCurves.class)
final class WorkerJoinsTest {
    @AutoClose private Agents agents;
    private MemoryInternet internet;
    private Agent home;
    private Agent vps;

    @BeforeEach
    void anAdminDialsAWorker(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        internet = agents.network().useInternet();
        home = agents.host("home", internet, Uplink.SYMMETRIC_NAT);
        home.daemon().init(new InitRequest("home", null, List.of(), false));
        vps = agents.host("vps", internet, Uplink.PUBLIC);
        assertNotNull(dial(home, vps).worker());
        pass(30);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    @CanIgnoreReturnValue
    private static Membership dial(Agent admin, Agent server) throws IOException {
        var request =
                new WorkerInviteRequest(
                        rights("proxy"), null, null, server.host().address().toString());
        return Workers.join(
                server, admin.daemon().call(Routes.CREATE_WORKER_INVITATION, request).invitation());
    }

    private static NewInvitation inviteAdmin(Agent issuer) throws IOException {
        return issuer.daemon().call(Routes.CREATE_INVITATION, new InviteRequest(null, null));
    }

    private Agent addAdmin(String name) throws IOException {
        Agent agent = agents.host(name, internet, Uplink.SYMMETRIC_NAT);
        assertNull(Workers.join(agent, inviteAdmin(home).invitation()).worker());
        pass(30);
        return agent;
    }

    private static String path(Agent from, Agent to) throws IOException {
        PeerStatus peer =
                from.peers().stream()
                        .filter(it -> it.name().equals(to.name()))
                        .findAny()
                        .orElseThrow();
        return peer.state() + ", " + peer.path();
    }

    @Test
    void aSecondAdminJoinsThroughTheWorkerWhichThenRelays() throws IOException {
        assertEquals(List.of(), inviteAdmin(home).warnings());
        Agent office = addAdmin("office");

        assertEquals("alive, relayed by vps", path(office, home));
        assertEquals("alive, relayed by vps", path(home, office));
        for (Agent each : agents.all()) {
            assertEquals(List.of(), each.diagnoses(), each.name());
        }
    }

    @Test
    void aTokenWorksThroughTheWorker() throws IOException {
        Agent office = agents.host("office", internet, Uplink.SYMMETRIC_NAT);
        assertNull(Workers.join(office, home.daemon().call(Routes.TOKEN).token()).worker());
        pass(30);
        assertEquals("alive, relayed by vps", path(office, home));
    }

    @Test
    void eachInvitationIsForwardedToItsIssuer() throws IOException {
        Agent office = addAdmin("office");
        for (int i = 0; i < 6; i++) {
            Agent runner = agents.host("runner" + i, internet, Uplink.SYMMETRIC_NAT);
            String invitation = Workers.invite(i % 2 == 0 ? office : home, rights()).invitation();
            assertEquals(
                    "networks: warren; names: none",
                    Workers.join(runner, invitation).worker().describe());
        }
        pass(60);
        for (Agent each : agents.all()) {
            assertEquals(Set.of("alive"), Set.copyOf(each.peerStates().values()), each.name());
            assertEquals(8, each.peers().size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewWorkerReplacesTheOnlyPublicNode(boolean isEvictedFirst) throws IOException {
        Agent office = addAdmin("office");
        agents.cutOff(vps);
        agents.destroy(vps);
        pass(60);
        if (isEvictedFirst) {
            home.daemon().call(Routes.FORCE_EVICT, new NodeRequest("vps"));
        }

        Agent next = agents.host("next", internet, Uplink.PUBLIC);
        assertFalse(dial(home, next).alreadyMember());
        assertTrue(dial(office, next).alreadyMember());
        pass(60);

        assertEquals("alive, relayed by next", path(office, home));
        assertEquals(
                home.components().gossip.keyring().tags(),
                office.components().gossip.keyring().tags());
    }

    @Test
    void aNodeWithoutUdpJoinsThroughTheWorkersEntryPoint() throws IOException {
        vps.configure("websocket = 443\n");
        pass(30);
        Agent hotel = agents.host("hotel", internet, Uplink.HTTPS_ONLY);
        Workers.join(hotel, inviteAdmin(home).invitation());
        pass(60);

        assertEquals(Map.of("home", "alive", "vps", "alive"), hotel.peerStates());
    }

    @Test
    void workersKeepRunningWithoutAnAdminAndCatchUpLater() throws IOException {
        Agent runner = agents.host("runner", internet, Uplink.SYMMETRIC_NAT);
        Workers.join(runner, Workers.invite(home, rights("job")).invitation());
        String invitation = Workers.invite(home, rights()).invitation();
        pass(30);
        agents.cutOff(home);
        pass(60);

        vps.powerOff();
        vps.restart();
        runner.daemon().call(Routes.ROTATE_KEY);
        pass(60);
        MemoryContainer proxy = MemoryContainer.start(vps, "proxy", null, "job");
        MemoryContainer job = MemoryContainer.start(runner, "job", null, null);
        pass(30);
        assertEquals(proxy.address().toString(), runner.resolve("proxy"));
        assertTrue(job.reaches(proxy));
        assertEquals(Map.of("home", "dead", "vps", "alive"), runner.peerStates());
        Agent late = agents.host("late", internet, Uplink.SYMMETRIC_NAT);
        assertTrue(
                assertThrows(RefusedException.class, () -> Workers.join(late, invitation))
                        .isRetryable());

        home.daemon().call(Routes.CREATE_NETWORK, new NetworkRequest("later", null, false));
        agents.unite();
        pass(60);

        Workers.join(late, invitation);
        assertTrue(runner.daemon().call(Routes.NETWORKS).jsonText().contains("later"));
    }

    @Test
    void anAdminThatMissedARotationCatchesUpThroughTheWorker() throws IOException {
        Agent office = addAdmin("office");
        office.powerOff();
        pass(60);
        home.daemon().call(Routes.ROTATE_SECRET);
        pass(600);
        office.restart();
        pass(120);

        assertEquals(
                home.components().gossip.keyring().tags(),
                office.components().gossip.keyring().tags());
        assertEquals("alive, relayed by vps", path(office, home));
    }

    @Test
    void anInvitationHoldsTheNameUnderWhichAWorkerWasDialed() throws IOException {
        var name = new HostPort("vps.example.com", 51821);
        home.components().repeatedJoin.remember(name);
        home.restart();
        pass(30);

        String invitation = Workers.invite(home, Workers.rights()).invitation();

        assertTrue(Invitation.parse(invitation).seeds().contains(name));
    }

    @Test
    void theLastAdminLeavesOnlyByForce() throws IOException {
        assertRefused("this node is the last admin", () -> home.leave(new LeaveRequest(false)));
        addAdmin("office");
        home.leave(new LeaveRequest(false));
    }

    @Test
    void noWorkerIsInvitedWhileAMemberIsOlder() throws IOException {
        addAdmin("office").rollBack(Capability.NETWORK_RULES, home);
        pass(1);
        assertRefused("upgrade Warren on office", () -> Workers.invite(home, rights()));
    }
}
