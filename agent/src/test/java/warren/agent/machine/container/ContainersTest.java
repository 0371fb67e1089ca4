// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.TestMaps;
import warren.cluster.address.AddressPlan;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.OverlayNetwork;
import warren.control.RefusedException;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Attaches and detaches containers with a [FakeAttacher] and real files. Time is a field.
class ContainersTest {
    private static final Path BLUE = Path.of("/run/netns/blue");
    private static final Path RED = Path.of("/run/netns/red");

    @TempDir Path directory;

    private final FakeAttacher attacher = new FakeAttacher();
    private Containers containers;
    private long nowNanos = 1;

    @BeforeEach
    void start() throws IOException {
        attacher.add(BLUE.toString(), 100);
        attacher.add(RED.toString(), 200);
        containers = restarted();
        settle();
        nowNanos += 10_000_000_000L;
    }

    @Test
    void aContainerGetsAnAddressOfTheNodesBlock() throws IOException {
        Container blue = attach("blue", BLUE, null);
        assertTrue(containers.claims().getFirst().prefix().contains(blue.address()));
        assertEquals(List.of(blue), List.copyOf(containers.all()));
        assertEquals(1, attacher.attached.size());
    }

    @Test
    void theHostGetsItsOwnAddress() throws IOException {
        Container blue = attach("blue", BLUE, null);
        IpAddress host = containers.hostAddress();
        assertNotEquals(blue.address(), host);
        assertTrue(containers.claims().getFirst().prefix().contains(host));
    }

    @Test
    void assignsAndClaimsARequestedAddress() throws IOException {
        IpAddress wanted = IpAddress.parse("10.100.0.3");
        assertEquals(wanted, attach("blue", BLUE, wanted).address());
        assertTrue(
                containers.claims().stream()
                        .anyMatch(claim -> claim.prefix().toString().equals("10.100.0.3/32")));
    }

    @Test
    void attachingTwiceChangesNothing() throws IOException {
        Container once = attach("blue", BLUE, null);
        assertEquals(once, attach("blue", BLUE, null));
        assertEquals(1, attacher.attached.size());
    }

    @Test
    void aNameInUseIsNotGivenToAnotherNamespace() throws IOException {
        attach("blue", BLUE, null);
        RefusedException e = assertThrows(RefusedException.class, () -> attach("blue", RED, null));
        assertTrue(String.valueOf(e.getMessage()).contains("is attached with"), e.getMessage());
    }

    @Test
    void aFailedAttachLeavesNothingBehind() throws IOException {
        IpAddress wanted = IpAddress.parse("10.100.0.3");
        attacher.broken = true;
        assertThrows(IOException.class, () -> attach("blue", BLUE, wanted));
        assertEquals(List.of(), List.copyOf(containers.all()));
        assertTrue(attacher.attached.isEmpty());
        attacher.broken = false;
        assertEquals(wanted, attach("red", RED, wanted).address());
        assertEquals(1, restarted().all().size());
    }

    @Test
    void freesTheAddressIfTheNamespaceGoesBeforeAttaching() throws IOException {
        IpAddress wanted = IpAddress.parse("10.100.0.3");
        AddressPlan.Allocation _ = reserve("blue", BLUE, wanted);
        attacher.namespaces.remove(BLUE);
        assertThrows(
                RefusedException.class,
                () ->
                        containers.attach(
                                "blue", ContainerNames.of("blue"), BLUE, "eth0", wanted, 1420));
        assertEquals(wanted, attach("red", RED, wanted).address());
    }

    @Test
    void onlyOneOfTwoConcurrentAttachesGetsTheName() throws IOException {
        AddressPlan.Allocation.Given given =
                assertInstanceOf(AddressPlan.Allocation.Given.class, reserve("blue", BLUE, null));
        assertEquals(given, reserve("blue", RED, null));
        Container blue =
                containers.attach(
                        "blue", ContainerNames.of("blue"), BLUE, "eth0", given.address(), 1420);
        assertThrows(
                RefusedException.class,
                () ->
                        containers.attach(
                                "blue",
                                ContainerNames.of("blue"),
                                RED,
                                "eth0",
                                given.address(),
                                1420));
        assertEquals(List.of(blue), List.copyOf(containers.all()));
    }

    @Test
    void refusesATakenInterfaceName() throws IOException {
        attach("blue", BLUE, null);
        assertThrows(RefusedException.class, () -> attach("other", BLUE, null));
        assertEquals(1, containers.all().size());
        assertEquals(1, attacher.attached.size());
    }

    @Test
    void detachingTwiceChangesNothing() throws IOException {
        attach("blue", BLUE, null);
        assertTrue(containers.detach("blue"));
        assertFalse(containers.detach("blue"));
        assertFalse(containers.detach("never there"));
        assertTrue(containers.all().isEmpty());
        assertTrue(attacher.attached.isEmpty());
        assertTrue(restarted().all().isEmpty());
    }

    @Test
    void detachingNeverTakesTheNodesOwnAddress() throws IOException {
        IpAddress host = containers.hostAddress();
        containers.detach("(host)");
        assertEquals(host, containers.hostAddress());
    }

    @Test
    void stateSurvivesARestart() throws IOException {
        Container blue = attach("blue", BLUE, IpAddress.parse("10.100.0.3"));
        Container red = attach("red", RED, null);
        Containers again = restarted();
        assertEquals(List.of(blue, red), List.copyOf(again.all()));
        assertEquals(containers.claims(), again.claims());
        assertEquals(containers.hostAddress(), again.hostAddress());
    }

    @Test
    void anAddressReservedBeforeACrashIsFreeAfterIt() throws IOException {
        IpAddress wanted = IpAddress.parse("10.100.0.3");
        AddressPlan.Allocation allocation = reserve("blue", BLUE, wanted);
        assertNotEquals(null, allocation);
        containers = restarted();
        assertEquals(wanted, attach("red", RED, wanted).address());
    }

    @Test
    void freesAReservedAddressWhoseContainerNeverCame() throws IOException {
        IpAddress wanted = IpAddress.parse("10.100.0.3");
        AddressPlan.Allocation _ = reserve("blue", BLUE, wanted);
        attach("red", RED, null);
        nowNanos += 59_000_000_000L;
        settle();
        nowNanos += 60_000_000_000L;
        settle();
        assertEquals(List.of("red"), List.copyOf(containers.allocations().keySet()));
        assertTrue(
                containers.claims().stream().noneMatch(claim -> claim.prefix().isSingle()),
                "the address is still claimed");
    }

    @Test
    void aHostAddressConflictAffectsNoContainer() throws IOException {
        IpAddress lost = containers.hostAddress();
        Member other = claiming(new Claim(IpPrefix.of(lost), 1));
        assertEquals(List.of(), containers.settle(List.of(other), nowNanos));
        nowNanos += AddressPlan.SETTLE_NANOS;
        assertEquals(List.of(), containers.settle(List.of(other), nowNanos));
        assertNotEquals(lost, containers.hostAddress());
        assertNotEquals(null, containers.hostAddress());
    }

    @Test
    void aContainerThatVanishedIsFreedByTheSweep() throws IOException {
        attach("blue", BLUE, null);
        attacher.add(BLUE.toString(), 101);
        containers.sweep(attacher.attached, 1420);
        assertTrue(containers.all().isEmpty());
        attacher.namespaces.remove(RED);
        assertThrows(RefusedException.class, () -> attach("red", RED, null));
    }

    @Test
    void aContainerThatLostItsInterfaceGetsItBack() throws IOException {
        Container blue = attach("blue", BLUE, null);
        attacher.detach(blue);
        containers.sweep(List.of(), 1420);
        assertTrue(attacher.attached.contains(blue.hostInterface()));
        assertEquals(List.of(blue), List.copyOf(containers.all()));
    }

    @Test
    void refusesInvalidNames() {
        for (String bad : List.of("", "(host)", "-x", "a b", "a\nb", "é", "x".repeat(256))) {
            assertFalse(Container.isName(bad), bad);
            assertThrows(RefusedException.class, () -> attach(bad, BLUE, null));
        }
        assertTrue(Container.isName("k8s.io/ns:pod_1-a"));
    }

    @Test
    void aDamagedFileIsNamedAndKept() throws IOException {
        attach("blue", BLUE, null);
        Path file = directory.resolve("containers.json");
        byte[] damaged = "[{\"name\":".getBytes(StandardCharsets.UTF_8);
        Files.write(file, damaged);
        IOException e = assertThrows(IOException.class, this::restarted);
        assertTrue(String.valueOf(e.getMessage()).contains(file.toString()), e.getMessage());
        assertEquals(new String(damaged, StandardCharsets.UTF_8), Files.readString(file));
    }

    private static Member claiming(Claim... claims) {
        SavedNode node = TestNodes.node("other", 8);
        NodeRecord record =
                NodeRecord.sign(
                        node.own().content().withClaims(List.of(claims)),
                        node.identity(),
                        TestNodes.CLUSTER);
        return TestMaps.alive(record);
    }

    private Containers restarted() throws IOException {
        return new Containers(
                StateDirectory.open(directory),
                attacher,
                new ClusterId(0x1122334455L),
                OverlayNetwork.DEFAULT,
                new NodeId(0xffff, -1), // the highest id: it loses ties between claims
                new Random(42));
    }

    private void settle() throws IOException {
        assertEquals(List.of(), containers.settle(List.of(), nowNanos));
        nowNanos += AddressPlan.SETTLE_NANOS;
        assertEquals(List.of(), containers.settle(List.of(), nowNanos));
    }

    private AddressPlan.Allocation reserve(String name, Path netns, IpAddress wanted)
            throws IOException {
        IpPrefix single = wanted == null ? null : IpPrefix.of(wanted);
        AddressPlan.Allocation first = containers.reserve(name, netns, single, List.of(), nowNanos);
        if (first instanceof AddressPlan.Allocation.Wait(long untilNanos)) {
            nowNanos = untilNanos;
            return containers.reserve(name, netns, single, List.of(), nowNanos);
        }
        return first;
    }

    private Container attach(String name, Path netns, IpAddress wanted) throws IOException {
        AddressPlan.Allocation.Given given =
                assertInstanceOf(AddressPlan.Allocation.Given.class, reserve(name, netns, wanted));
        return containers.attach(
                name, ContainerNames.of(name), netns, "eth0", given.address(), 1420);
    }
}
