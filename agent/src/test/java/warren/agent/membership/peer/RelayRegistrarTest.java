// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.host.MemoryNetwork;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireguardKeys;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.tunnel.relay.RotatedKeys;

/// Which members a node relays for. The relay process always runs.
class RelayRegistrarTest {
    private static final NodeId A = new NodeId(0, 1);
    private static final NodeId B = new NodeId(0, 2);
    private static final Endpoint HERE = endpoint(1);
    private static final Endpoint THERE = endpoint(2);

    private final MemoryNetwork network = new MemoryNetwork(1);
    private final MemoryHost host = network.add();
    @TempDir private Path directory;
    private RelayRegistrar desk;

    private static PublicKey key(int seed) {
        byte[] bytes = new byte[32];
        bytes[0] = (byte) seed;
        return new PublicKey(bytes);
    }

    private static Endpoint endpoint(int port) {
        return Endpoint.of(IpAddress.parse("192.0.2.1"), port);
    }

    @BeforeEach
    void open() {
        desk = new RelayRegistrar(host, directory, 500);
        desk.update(peers(A, B));
    }

    private static Map<NodeId, WireguardKeys> peers(NodeId... ids) {
        return Stream.of(ids)
                .collect(
                        Collectors.toMap(
                                id -> id, id -> new WireguardKeys(key((int) id.low()), null)));
    }

    @Test
    void listedKeySurvivesRotationsAndRestart() throws IOException {
        admit(A, HERE);
        Map<NodeId, WireguardKeys> rotated = Map.of(A, new WireguardKeys(key(7), key(8)));
        desk.update(rotated);
        List<String> expected =
                List.of(line(A, HERE), new RotatedKeys(key(1), List.of(key(7), key(8))).line());
        assertEquals(expected, listed());

        desk = new RelayRegistrar(host, directory, 500);
        desk.resume();
        desk.update(rotated);
        assertTrue(admit(A, HERE));
        assertEquals(expected, listed());
    }

    private boolean admit(NodeId member, Endpoint from) {
        desk.admit(member, from);
        desk.check(host.nanoTime());
        return desk.admit(member, from);
    }

    private List<String> listed() throws IOException {
        Path file = directory.resolve("members");
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        return lines.stream().filter(line -> !line.startsWith("limit ")).toList();
    }

    private static String line(NodeId member, Endpoint at) {
        return key((int) member.low()).toBase64() + " " + at;
    }

    @Test
    void listsMembersAtTheirLastEndpoint() throws IOException {
        assertFalse(desk.admit(A, HERE), "the process has to start");
        assertTrue(admit(A, HERE));
        assertTrue(admit(A, THERE));
        assertEquals(List.of(line(A, THERE)), listed());
    }

    @Test
    void aReassignedNatPortReplacesTheOldMember() throws IOException {
        assertTrue(admit(A, HERE));
        assertTrue(admit(B, HERE));
        assertEquals(List.of(line(B, HERE)), listed());
    }

    @Test
    void challengesAreRateLimited() {
        Probe request = new Probe(Probe.LENGTH, 1, null);
        assertTrue(desk.challenge(A, HERE, request, 1));
        assertFalse(desk.challenge(A, THERE, request, 2));
        assertTrue(desk.challenge(B, THERE, request, 2));
        network.pass(Duration.ofMillis(200));
        assertTrue(desk.challenge(A, THERE, request, 3));
        assertNull(desk.proven(A, HERE, 1), "it said later that it is elsewhere");
        assertEquals(request, desk.proven(A, THERE, 3));
    }

    @Test
    void removesFormerPeersAndExpiredMembers() throws IOException {
        admit(A, HERE);
        admit(B, THERE);
        desk.update(peers(A));
        assertEquals(List.of(line(A, HERE)), listed());
        network.pass(Duration.ofMinutes(3));
        desk.update(peers(A));
        assertEquals(List.of(), listed());
    }

    @Test
    void theListSurvivesARestartUntilTheNodeLeaves() throws IOException {
        admit(A, HERE);
        RelayRegistrar next = new RelayRegistrar(host, directory, 300);
        next.resume();
        next.update(peers(A));
        assertEquals(List.of(line(A, HERE)), listed());
        assertEquals("limit 300", Files.readAllLines(directory.resolve("members")).getFirst());
        next.end();
        assertFalse(next.admit(A, HERE));
        assertEquals(List.of(), listed());
    }

    @Test
    void aFailureClearsWhenNoMemberNeedsTheRelay() {
        host.takeRelayPort();
        assertFalse(admit(A, HERE));
        desk.update(peers(A));
        assertNotNull(desk.problem());

        network.pass(Duration.ofMinutes(3));
        desk.update(peers(A));
        desk.check(host.nanoTime());
        assertNull(desk.problem());
    }
}
