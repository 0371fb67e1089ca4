// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.agent.machine.tunnel.FakeTunnel;
import warren.agent.machine.tunnel.PeerPlan;
import warren.agent.machine.tunnel.Tunnel;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.InterfaceConfig;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PeerState;
import warren.net.PresharedKey;
import warren.net.PublicKey;
import warren.paths.NewSession;
import warren.paths.PeerEndpoints;
import warren.paths.TestFinder;
import warren.paths.Topologies;

/// From candidates to the peers of a device in memory, while no probe is answered.
class TunnelPeersTest {
    private static final Endpoint FIRST = endpoint("192.0.2.1");
    private static final Endpoint SECOND = endpoint("192.0.2.2");
    private static final Endpoint ROAMED = endpoint("198.51.100.77");
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final PublicKey alpha = key(1);
    private final PublicKey beta = key(2);
    private final FakeTunnel device = new FakeTunnel();
    private final Map<PublicKey, NodeId> ids = new HashMap<>();

    private boolean holdsEndpoints = true;
    private final TestFinder finder = new TestFinder();

    private record Wanted(
            PublicKey key,
            PresharedKey presharedKey,
            List<IpPrefix> allowedIps,
            List<Endpoint> candidates) {}

    @BeforeEach
    void start() throws IOException {
        assertEquals(Tunnel.Found.STARTED, device.ensure());
    }

    @Test
    void createsTheDesiredPeers() throws IOException {
        settle(START, wanted(alpha, List.of(FIRST), "10.100.4.0/26", "fd11::1/128"));
        assertEquals(
                """
                [Peer] %s
                AllowedIPs = 10.100.4.0/26, fd11::1/128
                Endpoint = 192.0.2.1:51820
                """
                        .formatted(alpha),
                device.render());
    }

    @Test
    void changesNothingWithoutADifference() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, wanted);
        assertEquals(List.of(), changes(START.plusSeconds(1), wanted));
    }

    @Test
    void removesOnlyUnwantedPeers() throws IOException {
        Wanted stays = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, stays, wanted(beta, List.of(SECOND), "10.100.5.0/26"));
        List<PeerConfig> changes = changes(START.plusSeconds(1), stays);
        assertEquals(List.of(PeerConfig.removal(beta)), changes);
    }

    @Test
    void changesOnlyDifferingAllowedIps() throws IOException {
        settle(START, wanted(alpha, List.of(FIRST), "10.100.4.0/26", "10.100.0.3/32"));
        PeerConfig change =
                only(
                        changes(
                                START.plusSeconds(1),
                                wanted(alpha, List.of(FIRST), "10.100.4.0/26", "10.100.0.9/32")));
        assertTrue(change.updateOnly());
        assertEquals(List.of(IpPrefix.parse("10.100.0.3/32")), change.allowedIps().removed());
        assertEquals(List.of(IpPrefix.parse("10.100.0.9/32")), change.allowedIps().added());
        assertNull(change.presharedKey());
        assertNull(change.endpoint());
    }

    @Test
    void aRoamedEndpointThatWorksIsNeverOverwritten() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START, wanted);
        for (int seconds = 1; seconds < 3600; seconds += 5) {
            Instant now = START.plusSeconds(seconds);
            device.roam(alpha, ROAMED, now.minusSeconds(100));
            assertEquals(List.of(), changes(now, wanted));
        }
        Instant later = START.plusSeconds(3600);
        device.roam(alpha, ROAMED, later.minusSeconds(100));
        assertEquals(List.of(), changes(later, wanted(alpha, List.of(SECOND), "10.100.4.0/26")));
    }

    @Test
    void triesAnotherEndpointDespiteAFreshHandshake() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, wanted);
        device.roam(alpha, FIRST, START.plusSeconds(1));
        settle(START.plusSeconds(1), wanted);
        Wanted moved = wanted(alpha, List.of(SECOND), "10.100.4.0/26");
        device.send(alpha);
        assertEquals(List.of(), settle(START.plusSeconds(2), moved), "the old one may still work");

        assertEquals(List.of(), settle(START.plusSeconds(22), moved));
        device.send(alpha);
        assertEquals(SECOND, only(settle(START.plusSeconds(33), moved)).endpoint());
    }

    @Test
    void aNewKeyKeepsTheRoamedEndpointOfAnIdlePeer() throws IOException {
        ids.put(beta, id(alpha));
        settle(START, wanted(alpha, List.of(FIRST), "10.100.4.0/26"));
        device.roam(alpha, ROAMED, START);
        settle(START.plusSeconds(3600), wanted(beta, List.of(FIRST), "10.100.4.0/26"));
        assertEquals(ROAMED, device.endpoint(beta));
    }

    @Test
    void aNewKeyContinuesTheEndpointTrial() throws IOException {
        ids.put(beta, id(alpha));
        settle(START, wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26"));
        device.send(alpha);
        Wanted renewed = wanted(beta, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START.plusSeconds(8), renewed);
        assertEquals(FIRST, device.endpoint(beta));
        settle(START.plusSeconds(11), renewed);
        assertEquals(SECOND, device.endpoint(beta));
    }

    @Test
    void aRecreatedDeviceUsesTheLastEndpoints() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START, wanted, wanted(beta, List.of(SECOND), "10.100.5.0/26"));
        device.roam(alpha, ROAMED, START.plusSeconds(1));
        settle(START.plusSeconds(30), wanted, wanted(beta, List.of(SECOND), "10.100.5.0/26"));
        device.remove();
        device.ensure();
        List<PeerConfig> made =
                settle(
                        START.plusSeconds(60),
                        wanted,
                        wanted(beta, List.of(SECOND), "10.100.5.0/26"));
        assertEquals(ROAMED, made.getFirst().endpoint());
        assertEquals(25, made.getFirst().persistentKeepalive(), "the first leaves at once");
        assertEquals(0, made.getLast().persistentKeepalive(), "nobody has heard of it");
        PeerConfig next =
                only(
                        settle(
                                START.plusSeconds(61),
                                wanted,
                                wanted(beta, List.of(SECOND), "10.100.5.0/26")));
        assertEquals(0, next.persistentKeepalive());
        assertNull(next.endpoint());
    }

    @Test
    void switchingToARelayStartsANewSession() throws IOException {
        Endpoint relay = Endpoint.of(FIRST.address(), 51822);
        Wanted wanted = wanted(alpha, List.of(relay), "10.100.4.0/26");
        settle(START, wanted(alpha, List.of(FIRST), "10.100.4.0/26"));
        device.roam(alpha, FIRST, START);
        List<PeerConfig> changes = switchTo(wanted, relay, true);
        assertEquals(PeerConfig.removal(alpha), changes.getFirst());
        assertEquals(relay, changes.getLast().endpoint());
        assertEquals(wanted.allowedIps(), changes.getLast().allowedIps().added());
        assertEquals(25, changes.getLast().persistentKeepalive(), "the first leaves at once");
    }

    @Test
    void aDeviceThatWouldRoamBackGetsANewSession() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, wanted);
        device.roam(alpha, ROAMED, START);
        assertEquals(FIRST, only(switchTo(wanted, FIRST, false)).endpoint());
        holdsEndpoints = false;
        assertEquals(2, switchTo(wanted, FIRST, false).size());
    }

    @Test
    void anEndpointInsideTheTunnelIsReplacedAtOnce() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, wanted);
        device.roam(alpha, ROAMED, START.plusSeconds(1));
        assertEquals(List.of(), settle(START.plusSeconds(2), wanted));
        device.roam(alpha, endpoint("10.100.4.1"), START.plusSeconds(1));
        assertEquals(FIRST, only(settle(START.plusSeconds(3), wanted)).endpoint());
    }

    @Test
    void triesTheNextCandidateAfterATimeout() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START, wanted);
        device.send(alpha);
        assertEquals(List.of(), changes(START.plusSeconds(9), wanted));
        assertEquals(SECOND, only(settle(START.plusSeconds(10), wanted)).endpoint());
        device.send(alpha);
        assertEquals(List.of(), settle(START.plusSeconds(19), wanted));
        assertEquals(FIRST, only(settle(START.plusSeconds(20), wanted)).endpoint());
    }

    @Test
    void aTrialRunsOnlyWhileTrafficGoesUnanswered() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START, wanted);
        assertEquals(List.of(), settle(START.plusSeconds(50), wanted), "nothing was sent to it");
        device.send(alpha);
        assertEquals(SECOND, only(settle(START.plusSeconds(60), wanted)).endpoint(), "no answer");
        device.send(alpha);
        device.roam(alpha, SECOND, START.plusSeconds(69));
        assertEquals(List.of(), settle(START.plusSeconds(70), wanted), "it answers");
    }

    @Test
    void theOnlyCandidateIsSetAgainOnlyAfterRoaming() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, wanted);
        device.send(alpha);
        assertEquals(List.of(), settle(START.plusSeconds(15), wanted));
        device.roam(alpha, ROAMED, START);
        device.send(alpha);
        assertEquals(FIRST, only(settle(START.plusSeconds(200), wanted)).endpoint());
    }

    @Test
    void aSilentRoamedEndpointGetsAFullTrial() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START, wanted);
        device.roam(alpha, ROAMED, START);
        assertEquals(List.of(), settle(START.plusSeconds(100), wanted));
        Instant quiet = START.plusSeconds(181);
        assertEquals(List.of(), settle(quiet, wanted));
        device.send(alpha);
        assertEquals(List.of(), settle(quiet.plusSeconds(9), wanted));
        assertEquals(FIRST, only(settle(quiet.plusSeconds(10), wanted)).endpoint());
    }

    @Test
    void aRoamedEndpointStaysWhileNothingIsSentToIt() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        settle(START, wanted);
        device.roam(alpha, ROAMED, START);
        for (int seconds = 1; seconds < 3600; seconds += 5) {
            assertEquals(List.of(), settle(START.plusSeconds(seconds), wanted));
        }
        Instant asked = START.plusSeconds(3600);
        device.send(alpha);
        assertEquals(List.of(), settle(asked, wanted));
        assertEquals(FIRST, only(settle(asked.plusSeconds(10), wanted)).endpoint());
    }

    @Test
    void triesNewEndpointsAtOnceIfTheOldOneIsSilent() throws IOException {
        settle(START, wanted(alpha, List.of(FIRST), "10.100.4.0/26"));
        Wanted moved = wanted(alpha, List.of(SECOND), "10.100.4.0/26");
        assertEquals(SECOND, only(settle(START.plusSeconds(1), moved)).endpoint());
    }

    @Test
    void anEndpointThatAnswersProbesSurvivesANewAnnouncement() throws IOException {
        settle(START, wanted(alpha, List.of(SECOND), "10.100.4.0/26"));
        finder.probeAnswered(id(alpha), SECOND, 0);
        Wanted more = wanted(alpha, List.of(FIRST, SECOND), "10.100.4.0/26");
        assertEquals(List.of(), settle(START.plusSeconds(1), more));
    }

    @Test
    void aSingleCandidateIsSetOnce() throws IOException {
        Wanted wanted = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        settle(START, wanted);
        for (int seconds = 1; seconds < 200; seconds += 5) {
            assertEquals(List.of(), settle(START.plusSeconds(seconds), wanted));
        }
    }

    @Test
    void aPeerWithoutEndpointGetsOneAsSoonAsItIsKnown() throws IOException {
        settle(START, wanted(alpha, List.of(), "10.100.4.0/26"));
        Wanted known = wanted(alpha, List.of(FIRST), "10.100.4.0/26");
        assertEquals(FIRST, only(settle(START.plusSeconds(1), known)).endpoint());
    }

    @Test
    void aMovedAllowedIpEndsAtItsNewPeer() throws IOException {
        settle(
                START,
                wanted(alpha, List.of(FIRST), "10.100.0.3/32"),
                wanted(beta, List.of(SECOND), "10.100.5.0/26"));
        Wanted[] moved = {
            wanted(alpha, List.of(FIRST)),
            wanted(beta, List.of(SECOND), "10.100.5.0/26", "10.100.0.3/32")
        };
        settle(START.plusSeconds(1), moved);
        assertTrue(
                device.render().contains("AllowedIPs = 10.100.0.3/32, 10.100.5.0/26"),
                device.render());
        assertEquals(List.of(), changes(START.plusSeconds(2), moved));
    }

    @Test
    void changesOnlyThePresharedKey() throws IOException {
        settle(START, wanted(alpha, List.of(FIRST), "10.100.4.0/26"));
        byte[] other = new byte[32];
        Arrays.fill(other, (byte) 9);
        Wanted wanted =
                new Wanted(
                        alpha,
                        new PresharedKey(other),
                        List.of(IpPrefix.parse("10.100.4.0/26")),
                        List.of(FIRST));
        PeerConfig change = only(changes(START.plusSeconds(1), wanted));
        assertEquals(
                PeerConfig.of(alpha).updatingOnly().withPresharedKey(new PresharedKey(other)),
                change);
    }

    private List<PeerConfig> settle(Instant now, Wanted... peers) throws IOException {
        List<PeerConfig> changes = changes(now, peers);
        device.apply(InterfaceConfig.unchanged().withPeers(changes));
        observe(now);
        return changes;
    }

    private Map<NodeId, PeerState> observe(Instant now) throws IOException {
        Map<NodeId, PeerState> byNode = new HashMap<>();
        device.state().peers().forEach(peer -> byNode.put(id(peer.publicKey()), peer));
        finder.observe(byNode, now, Duration.between(START, now).toNanos());
        return byNode;
    }

    private List<PeerConfig> changes(Instant now, Wanted... peers) throws IOException {
        List<PeerEndpoints> members =
                Stream.of(peers)
                        .map(it -> Topologies.member(id(it.key), it.candidates, List.of()))
                        .toList();
        finder.updateTopology(
                Topologies.of(new NodeId(1, 1), IpAddress.parse("192.0.2.100"), List.of(), members),
                Duration.between(START, now).toNanos());
        Map<NodeId, PeerState> byNode = observe(now);
        List<DesiredPeer> desired = new ArrayList<>();
        for (Wanted each : peers) {
            NodeId id = id(each.key);
            desired.add(
                    new DesiredPeer(
                            id,
                            each.key,
                            each.presharedKey,
                            each.allowedIps,
                            finder.snapshot().paths().get(id).switchTo(),
                            NewSession.IF_NEEDED,
                            finder.contact(id).hadSession(),
                            0));
        }
        return PeerPlan.changes(desired, device.state().peers(), byNode, holdsEndpoints);
    }

    /// The changes after probes have chosen an endpoint.
    private List<PeerConfig> switchTo(Wanted peer, Endpoint endpoint, boolean relayed)
            throws IOException {
        DesiredPeer desired =
                new DesiredPeer(
                        id(peer.key),
                        peer.key,
                        peer.presharedKey,
                        peer.allowedIps,
                        endpoint,
                        relayed ? NewSession.IF_ESTABLISHED : NewSession.IF_NEEDED,
                        true,
                        0);
        return PeerPlan.changes(List.of(desired), device.state().peers(), Map.of(), holdsEndpoints);
    }

    private NodeId id(PublicKey key) {
        return ids.computeIfAbsent(key, _ -> new NodeId(0, ids.size()));
    }

    private static PeerConfig only(List<PeerConfig> changes) {
        assertEquals(1, changes.size(), changes.toString());
        return changes.getFirst();
    }

    private static Wanted wanted(PublicKey key, List<Endpoint> candidates, String... allowed) {
        byte[] psk = new byte[32];
        Arrays.fill(psk, (byte) 7);
        return new Wanted(
                key,
                new PresharedKey(psk),
                Arrays.stream(allowed).map(IpPrefix::parse).toList(),
                candidates);
    }

    private static Endpoint endpoint(String address) {
        return Endpoint.of(IpAddress.parse(address), 51820);
    }

    private static PublicKey key(int seed) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) seed);
        return new PublicKey(bytes);
    }
}
