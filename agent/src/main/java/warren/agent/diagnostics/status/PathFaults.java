// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.Attempt;
import warren.control.Diagnosis;
import warren.control.text.NameList;
import warren.paths.PathSnapshot;
import warren.paths.SelectedPath;
import warren.paths.TunnelHealth;
import warren.tunnel.relay.RelayOptions;

/// Describes paths that reach a running peer, but do not carry its traffic as they should.
/// Pure.
public final class PathFaults {
    private static final int NAMED = 5;

    /// A geostationary link has a round trip of about 0.6 s.
    private static final Duration SLOW = Duration.ofSeconds(1);

    /// Clocks that are set by NTP, or carefully by hand, differ by less than this.
    private static final Duration MAX_SKEW = Duration.ofMinutes(1);

    private PathFaults() {}

    public static Diagnosis smallOnly(String peer) {
        return ProblemCode.MTU_BLACK_HOLE
                .of("only small packets pass between this node and " + peer)
                .because("transfers hang, because the path is an MTU black hole")
                .fix(
                        "let UDP packets of 1360 bytes (1280 plus tunnel headers) pass between the two");
    }

    /// An advisory about a peer that answers late; null if distance can explain the round trip.
    public static @Nullable Diagnosis slow(String peer, Duration roundTrip) {
        String time = Attempt.timeText(roundTrip.toNanos() / 1000);
        return !isSlow(roundTrip)
                ? null
                : ProblemCode.SLOW_PATH
                        .of("the path to " + peer + " is slow")
                        .because("a round trip takes " + time)
                        .fix(
                                "look for congestion, such as a transfer that fills the uplink at either end")
                        .fix("check the load of both hosts", "uptime");
    }

    public static boolean isSlow(Duration roundTrip) {
        return roundTrip.compareTo(SLOW) >= 0;
    }

    /// Clock skew causes no outage: WireGuard only compares a peer's timestamps with each other.
    public static @Nullable Diagnosis skew(String peer, long aheadMillis) {
        Duration skew = Duration.ofMillis(aheadMillis).abs();
        String direction = aheadMillis > 0 ? "ahead of" : "behind";
        return skew.compareTo(MAX_SKEW) <= 0
                ? null
                : ProblemCode.CLOCK_SKEW
                        .of(
                                "the clock of %s is %s %s this node's"
                                        .formatted(peer, length(skew), direction))
                        .fix("synchronize both hosts with NTP", "timedatectl set-ntp true")
                        .fix("if that fails, install chrony or systemd-timesyncd");
    }

    private static String length(Duration time) {
        if (time.toHours() < 2) {
            return time.toMinutes() + " min";
        }
        return time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " days";
    }

    /// The problem of a node with `transport = websocket`; null if it has an entry point or no
    /// peers.
    public static @Nullable Diagnosis missingEntryPoint(NetworkMap map) {
        return map.peers().isEmpty() || map.view().hasEntryPoint() ? null : noEntryPoint();
    }

    /// One finding for each node that has left or was evicted, and still relays traffic.
    public static List<Diagnosis> departedRelays(NetworkMap map) {
        // Path selection moves traffic off every relay that is not among these nodes.
        Set<NodeId> members =
                map.tunnelPeers().stream().map(Member::id).collect(Collectors.toSet());
        return grouped(
                map,
                path ->
                        path.selected() instanceof SelectedPath.Relayed relayed
                                        && !members.contains(relayed.by())
                                ? relayed.relay().address().toString()
                                : null,
                PathFaults::departedRelay);
    }

    static Diagnosis departedRelay(String address, List<String> peers) {
        return ProblemCode.NO_RELAY
                .of(
                        "traffic to %s is relayed by %s, which is no longer a member"
                                .formatted(NameList.of(peers, NAMED), address))
                .because("that machine can drop the traffic at any time")
                .fix(
                        "make sure that a member has a public address, `relay = on`, and UDP "
                                + RelayOptions.PORT
                                + " open");
    }

    /// One finding for each entry point whose relay this node reaches only over WebSocket.
    public static List<Diagnosis> closedRelayPorts(NetworkMap map) {
        return map.paths().closedRelayPorts().stream()
                .map(map::name)
                .sorted()
                .map(PathFaults::closedRelayPort)
                .toList();
    }

    static Diagnosis closedRelayPort(String entryPoint) {
        return ProblemCode.RELAY_PORT_CLOSED
                .of(
                        "the relay of %s does not answer on UDP %d"
                                .formatted(entryPoint, RelayOptions.PORT))
                .because("this node can use that relay only over WebSocket, which is slower")
                .fix(
                        "open UDP %d between this node and %s"
                                .formatted(RelayOptions.PORT, entryPoint));
    }

    /// One finding for each kind of fault that keeps peers on a relay or on WebSocket.
    public static List<Diagnosis> detours(NetworkMap map) {
        return detours(map, PathFaults::avoided);
    }

    private static List<Diagnosis> detours(
            NetworkMap map, Function<PathSnapshot.Path, @Nullable TunnelHealth> faultOf) {
        return grouped(
                map, faultOf, (fault, peers) -> detour(fault, peers, map.view().hasEntryPoint()));
    }

    private static @Nullable TunnelHealth avoided(PathSnapshot.Path path) {
        return path.selected().isIndirect() ? path.avoided() : null;
    }

    /// Those of the [#detours] and [#closedRelayPorts] that concern the path to one peer.
    public static List<Diagnosis> reasonsForPath(NetworkMap map, PathSnapshot.Path path) {
        TunnelHealth fault = avoided(path);
        List<Diagnosis> reasons = new ArrayList<>();
        if (fault != null) {
            reasons.addAll(detours(map, each -> avoided(each) == fault ? fault : null));
        }
        NodeId relay = path.selected() instanceof SelectedPath.WebSocket it ? it.by() : null;
        if (relay != null && map.paths().closedRelayPorts().contains(relay)) {
            reasons.add(closedRelayPort(map.name(relay)));
        }
        return reasons;
    }

    /// Groups the reachable peers by the fault of their path, and describes each group.
    private static <F extends Comparable<F>> List<Diagnosis> grouped(
            NetworkMap map,
            Function<PathSnapshot.Path, @Nullable F> faultOf,
            BiFunction<F, List<String>, Diagnosis> describe) {
        Map<F, List<String>> peers = new TreeMap<>();
        for (Member peer : map.peers()) { // a forgotten node has a path too, but no traffic
            PathSnapshot.Path path = map.paths().paths().get(peer.id());
            F fault = path == null ? null : faultOf.apply(path);
            if (fault != null && map.carriesTraffic(peer.id())) {
                peers.computeIfAbsent(fault, _ -> new ArrayList<>()).add(map.name(peer.id()));
            }
        }
        return peers.entrySet().stream()
                .map(it -> describe.apply(it.getKey(), it.getValue()))
                .toList();
    }

    static Diagnosis detour(TunnelHealth fault, List<String> peers, boolean hasEntryPoint) {
        String action =
                switch (fault) {
                    case SMALL_ONLY -> "drops large UDP packets";
                    case LOSSY -> "drops most UDP packets";
                    default -> "filters WireGuard";
                };
        Diagnosis detour =
                ProblemCode.FILTER_FORCES_RELAY
                        .of(
                                "something %s on the direct path to %s"
                                        .formatted(action, NameList.of(peers, NAMED)))
                        .because("traffic takes a slower path")
                        .fix("remove the filter, and Warren returns to the direct path");
        return hasEntryPoint
                ? detour.fix("set `transport = websocket` on the node behind the filter")
                : detour;
    }

    static Diagnosis noEntryPoint() {
        return ProblemCode.NO_ENTRY_POINT
                .of("this node has `transport = websocket`, but knows no entry point")
                .fix("remove that setting and restart the agent")
                .fix(PeerCause.ENTRY_POINT);
    }
}
