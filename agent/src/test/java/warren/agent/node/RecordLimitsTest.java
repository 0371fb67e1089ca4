// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.Agent;
import warren.agent.machine.host.GossipSocket;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.FastCurves;
import warren.cluster.node.NodeRecord;
import warren.control.AttachRequest;
import warren.control.DetachRequest;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.Status;
import warren.control.TrustRequest;
import warren.control.VersionCount;
import warren.net.IpAddress;

/// What users see of versions, unreadable input and a full node record.
@ExtendWith(FastCurves.class)
final class RecordLimitsTest {
    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    private Agents agents;

    @BeforeEach
    void start() {
        agents = new Agents(directory, 1);
    }

    @AfterEach
    void stop() throws IOException {
        agents.close();
    }

    @Test
    void initAndJoinRefuseEndpointsThatDoNotFit() throws IOException {
        Daemon seed = agents.init("a").daemon();
        String token = seed.call(Routes.TOKEN).token();
        Daemon daemon = agents.new Agent("b").daemon();
        assertTooLong(() -> daemon.init(new InitRequest("b", null, endpoints(240), false)));
        assertTooLong(
                () ->
                        daemon.call(
                                Routes.JOIN,
                                new JoinRequest(token, "b", endpoints(240), false, null, null)));
        assertEquals(Status.State.UNINITIALISED, daemon.status().state());
        assertEquals(List.of(), seed.call(Routes.PEERS));
    }

    @Test
    void aFullRecordRefusesAddressesAndTrustButStillRotates() throws IOException {
        Agents.Agent a = agents.new Agent("a");
        a.daemon().init(new InitRequest("a", null, endpoints(188), false));
        Daemon node = a.daemon();
        TrustRequest trust = new TrustRequest("192.168.0.0/16", false);
        assertTooLong(
                () -> {
                    for (int i = 1; i < 20; i++) {
                        a.host().containers().add("/run/netns/c" + i, i);
                        node.call(
                                Routes.ATTACH,
                                new AttachRequest(
                                        "c" + i, "/run/netns/c" + i, "10.100." + i + ".9", null));
                    }
                });
        assertTooLong(() -> node.call(Routes.CHANGE_TRUST, trust));
        assertEquals(List.of(), a.saved().settings().trusted());

        for (int i = 0; i < 4; i++) {
            node.call(Routes.ROTATE_SECRET);
        }
        a.restart();
        agents.pass(Duration.ofSeconds(5));
        Status status = a.status();
        assertEquals(List.of(), status.problems());
        assertEquals(4, status.node().endpoints().size());
        assertEquals(status.containers().size() + 1, status.node().blocks().size());

        a.daemon().call(Routes.DETACH, new DetachRequest("c1"));
        assertEquals(1, a.daemon().call(Routes.CHANGE_TRUST, trust).subnets().size());
    }

    @Test
    void statusAndPeersShowVersionsAndUnreadableDatagrams() throws IOException {
        Agents.Agent a = agents.init("a");
        Agents.Agent b = agents.join("b", a);
        agents.pass(Duration.ofSeconds(5));
        PeerStatus peer = a.peers().getFirst();
        assertEquals(NodeRecord.currentVersion(), peer.version());
        assertEquals(
                List.of(
                        "name-push",
                        "networks",
                        "key-rotation",
                        "access-rules",
                        "expiry",
                        "connection-tests",
                        "name-claims",
                        "network-rules",
                        "workers",
                        "traffic"),
                peer.capabilities());
        assertEquals(List.of(new VersionCount(peer.version(), 1)), a.status().peerVersions());

        byte[] datagram = new byte[64];
        datagram[0] = 2;
        try (GossipSocket socket =
                b.host().openGossip(IpAddress.parse(peer.address()), Gossip.PORT, (_, _) -> {})) {
            socket.send(IpAddress.parse(a.status().node().address()), datagram);
        }
        b.restart();
        agents.pass(Duration.ofSeconds(5));
        List<String> problems =
                List.of(
                        "cannot read gossip datagrams sent by b; compare `warren --version` here"
                                + " and on b, and upgrade the older one");
        assertEquals(problems, a.status().problems());
        assertEquals(problems, a.peers().getFirst().problems());

        agents.pass(Duration.ofMinutes(1));
        assertEquals(List.of(), a.status().problems());
    }

    private static List<String> endpoints(int length) {
        return Stream.of("w", "x", "y", "z")
                .map(letter -> letter.repeat(length - 8) + ".invalid")
                .toList();
    }

    private static void assertTooLong(Executable change) {
        String message = assertThrows(RefusedException.class, change).getMessage();
        assertTrue(message.contains("would make the node record too long"), message);
    }
}
