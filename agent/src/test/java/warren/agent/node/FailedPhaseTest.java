// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.kernel.Change;
import warren.agent.node.Agents.Agent;
import warren.agent.reconcile.Attachments;
import warren.cluster.node.FastCurves;
import warren.control.DeviceRequest;
import warren.control.NodeRequest;
import warren.control.Routes;
import warren.control.TrustRequest;
import warren.net.IpPrefix;

/// Fails each phase of a pass in turn, while the map withdraws a permission. Nothing forbidden
/// may pass at any moment, and the node must recover once the fault ends. `FastPathStepTest`
/// covers the fast path, which needs a real kernel.
@ExtendWith(FastCurves.class)
class FailedPhaseTest {
    private static final String LAN = "192.168.0.0/16";

    enum Phase {
        NONE,
        STOP_VXLAN,
        LOAD_RULESET,
        OPEN_HOST_FIREWALL,
        START_TUNNEL,
        UPDATE_PEERS,
        UPDATE_DEVICES,
        UPDATE_ROUTES
    }

    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;
    private Agent c;
    private MemoryContainer db;
    private MemoryContainer web;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        c = agents.join("c", a);
        a.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        b.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, false));
        a.daemon()
                .call(Routes.ADD_DEVICE, new DeviceRequest("phone", null, null, null, false, null));
        db = MemoryContainer.start(a, "db", null, "web");
        web = MemoryContainer.start(b, "web", null, null);
        pass(15);
        assertTrue(web.reaches(db));
        assertTrue(sendsPlaintext());
    }

    private void setFailing(Phase phase, boolean failing) {
        MemoryHost host = a.host();
        String reason = failing ? "injected fault" : null;
        switch (phase) {
            case NONE -> {}
            case STOP_VXLAN ->
                    host.kernel().refuse(failing ? Set.of(Change.DeletePeer.class) : Set.of());
            case LOAD_RULESET -> host.filter().refuse(reason);
            case OPEN_HOST_FIREWALL -> host.filter().refuseOpening(failing);
            case START_TUNNEL -> host.tunnel().setBroken(failing);
            case UPDATE_PEERS -> host.tunnel().refuse(reason);
            case UPDATE_DEVICES -> host.tunnel().forDevices().refuse(reason);
            case UPDATE_ROUTES ->
                    host.kernel()
                            .refuse(
                                    failing
                                            ? Set.of(
                                                    Change.DeleteRoute.class,
                                                    Change.ReplaceRoute.class)
                                            : Set.of());
        }
    }

    /// Their table may admit a client whose grant the new agent gives back after loading its rules.
    @Test
    void anEarlierAgentsProgramsStopBeforeAccessRulesAreLoaded() throws IOException {
        a.kill();
        a.host().inheritFastPath();
        Set<Boolean> running = new HashSet<>();
        a.host().filter().onLoad(() -> running.add(a.host().runsInheritedFastPath()));

        a.restart();
        pass(3);

        assertEquals(Set.of(false), running);
    }

    /// A dead peer has no VXLAN entry left to remove.
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "STOP_VXLAN")
    void anAdmittedAddressNeverPassesToAnUnlistedContainer(Phase phase) throws IOException {
        b.powerOff();
        pass(30);
        a.host().stall("reconcile", true); // so that a single pass sees the whole change
        MemoryContainer guest = moveAddressToGuest();
        Set<Boolean> reached = new HashSet<>();
        Runnable check = () -> reached.add(guest.reaches(db));
        a.host().filter().onLoad(check);
        a.host().tunnel().onChange(check);

        setFailing(phase, true);
        a.host().stall("reconcile", false);
        pass(3);
        check.run();
        recover(phase);

        assertEquals(Set.of(false), reached);
        assertEquals(c.host().tunnel().publicKey(), a.host().tunnel().route(guest.address()));
    }

    @ParameterizedTest
    @EnumSource
    void plaintextStopsWhicheverLaterPhaseFails(Phase phase) throws IOException {
        setFailing(phase, true);
        b.daemon().call(Routes.CHANGE_TRUST, new TrustRequest(LAN, true));
        pass(3);
        assertEquals(phase == Phase.STOP_VXLAN, sendsPlaintext());
        assertEquals(
                phase != Phase.STOP_VXLAN && phase != Phase.LOAD_RULESET,
                a.host().filter().rules().vxlanSenders().isEmpty());

        recover(phase);
        assertEquals(List.of(), a.host().filter().rules().vxlanSenders());
        assertFalse(sendsPlaintext());
        assertEquals("wg0", a.host().kernel().route(web.address()));
        assertTrue(web.reaches(db));
    }

    @Test
    void withoutAnyRulesetNoContainerTrafficIsRouted() throws IOException {
        setFailing(Phase.LOAD_RULESET, true);
        a.host().filter().flush();
        pass(1);
        assertFalse(a.host().kernel().link("wg0").up());

        recover(Phase.LOAD_RULESET);
        assertTrue(a.host().kernel().link("wg0").up());
        assertTrue(web.reaches(db));
    }

    @Test
    void theTunnelDoesNotFollowAnOwnerThatChangesDuringThePass() throws IOException {
        b.powerOff();
        pass(30);
        List<MemoryContainer> guests = new ArrayList<>();
        Set<Boolean> reached = new HashSet<>();
        a.host()
                .filter()
                .onLoad(
                        () -> {
                            a.host().filter().onLoad(() -> {});
                            guests.add(assertDoesNotThrow(this::moveAddressToGuest));
                            a.host()
                                    .tunnel()
                                    .onChange(() -> reached.add(guests.getFirst().reaches(db)));
                        });
        a.daemon().running().components().reconciler.passNow();
        pass(1);

        assertEquals(Set.of(false), reached);
        assertEquals(c.host().tunnel().publicKey(), a.host().tunnel().route(web.address()));
    }

    @Test
    void aGrantIsGivenBackOnceTheRulesetNoLongerAdmitsIt() throws IOException {
        Attachments issuer = b.daemon().running().components().dataPlane.attachments;
        setFailing(Phase.LOAD_RULESET, true);
        db.stop();
        pass(3);
        assertEquals(Set.of(web.address()), issuer.granted());
        recover(Phase.LOAD_RULESET);
        assertEquals(Set.of(), issuer.granted());
    }

    @Test
    void aContainerThatLosesItsAddressIsSilencedBeforeTheTunnelFollows() throws IOException {
        agents.network().connect((one, other) -> one != b.host() && other != b.host());
        pass(30);
        moveAddressToGuest();
        Set<Boolean> maySend = new HashSet<>();
        b.host()
                .tunnel()
                .onChange(
                        () -> {
                            if (tunnelHasLostAddress()) {
                                maySend.add(
                                        !b.host()
                                                .filter()
                                                .rules()
                                                .containers()
                                                .getFirst()
                                                .addresses()
                                                .isEmpty());
                            }
                        });
        agents.unite();
        pass(60);
        assertEquals(Set.of(false), maySend);
    }

    /// The forgotten node `b` loses the address to the guest on `c`.
    private boolean tunnelHasLostAddress() {
        return assertDoesNotThrow(b.host().tunnel()::state).peers().stream()
                .anyMatch(it -> it.allowedIps().contains(IpPrefix.of(web.address())));
    }

    private MemoryContainer moveAddressToGuest() throws IOException {
        c.daemon().call(Routes.FORGET, new NodeRequest("b"));
        MemoryContainer guest = MemoryContainer.start(c, "guest", web.address(), null);
        pass(2);
        return guest;
    }

    /// Checks that the fault is reported, ends it, and waits for the next pass.
    private void recover(Phase phase) throws IOException {
        a.daemon().running().components().reconciler.passNow();
        assertEquals(phase != Phase.NONE, reportsFailure());
        setFailing(phase, false);
        pass(6);
        assertFalse(reportsFailure());
    }

    private boolean reportsFailure() {
        return a.status().findings().stream().anyMatch(it -> it.code().endsWith("-failed"));
    }

    private boolean sendsPlaintext() {
        return !a.host().kernel().snapshot().peers().isEmpty();
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }
}
