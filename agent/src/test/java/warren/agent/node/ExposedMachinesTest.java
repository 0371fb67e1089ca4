// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static warren.agent.node.TextAssertions.assertContains;
import static warren.agent.node.TextAssertions.assertRefused;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Files;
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
import warren.agent.engine.docker.MemoryDocker;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.node.Agents.Agent;
import warren.cluster.node.FastCurves;
import warren.control.ClusterContainer;
import warren.control.ExposeRequest;
import warren.control.ExposedRef;
import warren.control.ExposedStatus;
import warren.control.LeaveRequest;
import warren.control.Outcome;
import warren.control.Routes;
import warren.net.IpAddress;

/// `warren expose` on node b, with whole agents in memory.
@ExtendWith(FastCurves.class)
final class ExposedMachinesTest {
    @AutoClose private Agents agents;
    private Agent a;
    private Agent b;

    @BeforeEach
    void cluster(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, Long.getLong("warren.seed", 1));
        a = agents.init("a");
        b = agents.join("b", a);
        pass(10);
    }

    private void pass(int seconds) {
        agents.pass(Duration.ofSeconds(seconds));
    }

    @CanIgnoreReturnValue
    private Outcome<ExposedStatus> add(String name, String target, String ports)
            throws IOException {
        return b.daemon()
                .call(Routes.ADD_EXPOSED, new ExposeRequest(name, target, ports, null, "app"));
    }

    private MemoryContainer nas() throws IOException {
        IpAddress address =
                IpAddress.parse(add("NAS", "192.168.9.20", " 445, 53/UDP\u00a0").get().address());
        return new MemoryContainer(b, ExposedMachine.key("nas"), "nas", address, "app");
    }

    @Test
    void aMachineKeepsItsNameAddressAndRuleAfterAReboot() throws IOException {
        MemoryContainer app = MemoryContainer.start(a, "app", null, null);
        MemoryContainer job = MemoryContainer.start(a, "job", null, null);
        MemoryContainer nas = nas();
        b.powerOff();
        b.host().containers().reset();
        b.restart();
        pass(30);

        assertEquals(List.of(true, false), List.of(app.reaches(nas), job.reaches(nas)));
        assertContains(nas.address().toString(), a.resolve("nas"));
        assertEquals(
                List.of("exposed"),
                a.daemon().call(Routes.CONTAINERS).stream()
                        .filter(it -> it.name().equals("nas"))
                        .map(ClusterContainer::stateText)
                        .toList());
        assertEquals(List.of(), b.status().problems());
    }

    @Test
    void aLaterContainerDoesNotShareTheMachinesName() throws IOException {
        MemoryContainer nas = nas();
        MemoryContainer.start(a, "nas", null, null);
        pass(15);

        assertEquals(nas.address().toString(), a.resolve("nas"));
        assertEquals(nas.address().toString(), b.resolve("nas"));
        assertContains("the exposed machine nas shares its name", b.status().problems());
    }

    @Test
    void aComposeProjectKeepsItsOwnServiceWithTheMachinesName() throws IOException {
        MemoryContainer nas = nas();
        var host = new DockerHost(a);
        try (MemoryDocker docker = host.docker) {
            IpAddress own = host.up("shop-nas-1", false);
            IpAddress web = host.up("shop-web-1", false);
            IpAddress other = host.up("blog-web-1", false);
            docker.pass(Duration.ofSeconds(1));
            pass(15);

            assertEquals(Set.of(own), host.resolve(web, "nas"));
            assertEquals(Set.of(nas.address()), host.resolve(other, "nas"));
        }
    }

    @Test
    void claimsOfContainersWithDataDoNotHideTheMachine() throws IOException {
        MemoryContainer nas = nas();
        var first = new DockerHost(a);
        var second = new DockerHost(b);
        try (MemoryDocker one = first.docker;
                MemoryDocker other = second.docker) {
            first.up("shop-nas-1", true);
            one.pass(Duration.ofSeconds(1));
            pass(15);
            second.up("blog-nas-1", true);
            other.pass(Duration.ofSeconds(1));
            pass(15);

            assertEquals(Set.of(nas.address()), first.resolve("nas"));
        }
    }

    @Test
    void aRemovedMachineLeavesNothing() throws IOException {
        MemoryContainer nas = nas();
        pass(5);
        assertRefused(
                "node b exposes nas",
                () -> a.daemon().call(Routes.REMOVE_EXPOSED_IF_NEEDED, new ExposedRef("nas")));
        assertRefused("exposes machines: nas", () -> b.leave(new LeaveRequest(false)));

        b.daemon().call(Routes.REMOVE_EXPOSED, new ExposedRef("nas"));

        assertNothingExposed();
        assertEquals(
                nas.address(), MemoryContainer.start(b, "next", nas.address(), null).address());
    }

    private void assertNothingExposed() throws IOException {
        assertEquals(List.of(), b.daemon().call(Routes.EXPOSED));
        assertEquals(List.of(), b.host().filter().rules().forwarders());
        assertEquals(Map.of(), b.components().dataPlane.attachments.reserved());
        assertFalse(
                Files.exists(b.file("exposed.json"))
                        || b.host().forwarders(b.runDirectory()).isRunning("nas"));
    }

    @Test
    void addingAgainSucceedsOnlyWithTheSameOptions() throws IOException {
        nas();

        assertFalse(add("nas", "192.168.9.20", "445,53/udp").changed());
        assertRefused("with other options", () -> add("nas", "192.168.9.21", "445,53/udp"));
    }

    @Test
    void aFailedRequestChangesNothing() throws IOException {
        for (String target :
                List.of("nas.lan", "192.168.9.0/24", "192.168.9.20:445", "fd00::1", "")) {
            assertRefused("one IPv4 address", () -> add("nas", target, "445"));
        }
        for (String target : List.of("0.0.0.0", "224.0.0.1", "169.254.1.1", "255.255.255.255")) {
            assertRefused("link-local, multicast or reserved", () -> add("nas", target, "445"));
        }
        for (String ports :
                List.of("", "0", "65536", "8080:80", "smb", "445; flush ruleset", "/tcp")) {
            assertRefused("ports are invalid", () -> add("nas", "192.168.9.20", ports));
        }
        for (String name : List.of("192.168.9.20", "../x", "", "445")) {
            assertRefused("name is invalid", () -> add(name, "192.168.9.20", "445"));
        }
        assertRefused("in the overlay", () -> add("nas", "10.100.0.9", "445"));
        assertRefused("already named a", () -> add("a", "192.168.9.20", "445"));
        b.host().containers().broken = true;
        assertRefused("the kernel says no", this::nas);

        assertNothingExposed();
    }
}
