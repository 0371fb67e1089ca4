// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import static warren.agent.base.problem.ProblemCode.ENDPOINT_UNRESOLVED;
import static warren.agent.base.problem.ProblemCode.FIREWALL_DROPS_GOSSIP;
import static warren.agent.base.problem.ProblemCode.GOSSIP_NOT_LISTENING;
import static warren.agent.base.problem.ProblemCode.NO_RELAY;
import static warren.agent.base.problem.ProblemCode.NO_UNDERLAY_ROUTE;
import static warren.agent.base.problem.ProblemCode.PACKET_LOSS;
import static warren.agent.base.problem.ProblemCode.PEER_AGENT_DOWN;
import static warren.agent.base.problem.ProblemCode.PEER_LEFT;
import static warren.agent.base.problem.ProblemCode.PEER_REPLACED;
import static warren.agent.base.problem.ProblemCode.PEER_UNREACHABLE;
import static warren.agent.base.problem.ProblemCode.ROUTE_CONFLICT;
import static warren.agent.base.problem.ProblemCode.SECRET_MISMATCH;
import static warren.agent.base.problem.ProblemCode.TUNNEL_FILTERED;
import static warren.agent.base.problem.ProblemCode.UDP_BLOCKED;
import static warren.agent.diagnostics.status.CauseRow.when;

import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.status.PeerEvidence.Fact;
import warren.agent.membership.websocket.EntryFailure;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.control.text.ShellText;
import warren.tunnel.relay.RelayOptions;

/// The ordered table that decides why a peer does not answer, for `status`, `why` and `doctor`.
/// Local causes come first, then what the peer reports, and then what the tests prove. Pure.
///
/// @param local this node's own problems
/// @param othersConnected whether any other peer answers
/// @param cloned the finding about a clone of this node or of the peer; null if neither has one
record PeerCause(
        PeerEvidence peer,
        List<Diagnosis> local,
        List<EntryFailure> entryFailures,
        boolean othersConnected,
        @Nullable Diagnosis cloned) {
    /// A running peer sends gossip or a handshake at least this often.
    private static final long RECENT_SECONDS = 6;

    /// `warren forget` is suggested only after longer than a reboot takes.
    private static final Duration LONG_SILENCE = Duration.ofMinutes(1);

    static final String UNKNOWN = "the cause is unknown";

    static final Remedy RECONNECT =
            Remedy.of(
                    "if all nodes changed address, pipe an invitation for the same role into `warren join -` on this node,"
                            + " or replace a lost public node with `warren invite --worker --dial HOST` on an admin");

    static final Remedy CHECK_MEMBERSHIP =
            Remedy.of(
                    "if `warren peers` on an admin no longer lists this node, or the secret was rotated while this node was off, run `warren leave --force` here, and join with an invitation from `warren invite --worker` that has the limits of this node's role. A public host also needs `--dial HOST`");

    static final String MAY_BE_EXCLUDED =
            "a worker that cannot connect to an admin is not told of its eviction";

    static final Remedy ENTRY_POINT =
            Remedy.of(
                    "if a network blocks UDP or WireGuard, set `websocket = 443` on a member that all nodes reach,"
                            + " restart its agent, and pipe its `warren invite` into `warren join -` on the blocked node");

    static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /// The first row of the table whose condition holds; empty if the peer is healthy.
    Optional<Diagnosis> find() {
        return Stream.of(absence(), knownProblems(), runningPeer(), blockedPath(), silentHost())
                .flatMap(List::stream)
                .flatMap(row -> Stream.ofNullable(row.diagnosis()))
                .findFirst();
    }

    // The table, in order. Each row may assume that no earlier row applies.

    private List<CauseRow> absence() {
        boolean vanished =
                member().record().forgetAfter() != null && state().hasDied() && !peer.isRunning();
        // A node that reaches no peer cannot know whether an ephemeral peer has vanished.
        boolean cutOff = vanished && !othersConnected;
        return List.of(
                when(cutOff, blocking(local)),
                when(cutOff, route()),
                when(cutOff, entryFailure()),
                when(vanished, PEER_UNREACHABLE, silence())
                        .because("it is an ephemeral node, so " + expiry())
                        .because(
                                cutOff && state() == MemberState.DEAD,
                                "that time does not run while this node lists permanent nodes but reaches no node")
                        .fix(
                                "if "
                                        + name()
                                        + " should be running, check its host and test it there",
                                "warren doctor"),
                when(peer.successor() != null && !peer.isRunning(), PEER_REPLACED, silence())
                        .because("another node, " + successor() + ", now has its address")
                        .fix(true, forget("was reinstalled or is permanently gone")));
    }

    private List<CauseRow> knownProblems() {
        boolean runs = peer.isRunning() || has(Fact.JOIN_PORT_OPEN);
        Diagnosis route = route();
        boolean unrouted = route != null && NO_UNDERLAY_ROUTE.matches(route);
        return List.of(
                when(!isLostToAll(), blocking(local)),
                when(state() == MemberState.LEFT, PEER_LEFT, name() + " left the cluster")
                        .fix(
                                "to rejoin, pipe `warren invite%s` into `warren join -` on %s"
                                        .formatted(
                                                peer.silentPeer().member().record().isWorker()
                                                        ? " --worker"
                                                        : "",
                                                name())),
                when(true, peer.secrets()),
                // The secrets do not show which node is behind, so neither is told to discard
                // state.
                when(
                                has(Fact.NO_COMMON_SECRET),
                                SECRET_MISMATCH,
                                name() + " has another cluster secret")
                        .because("its last record lists none of this node's cluster secrets")
                        .fix("compare `warren status` and `warren secret status` on both nodes")
                        .fix(isLongGone(), forget()),
                noCommonIpVersion(unrouted, NO_UNDERLAY_ROUTE),
                when(true, route),
                when(true, blocking(peer.remoteFindings())),
                when(true, entryFailure()),
                // Two machines with one key take the session from each other, which resembles a
                // filter.
                when(
                        runs
                                && (isSilent()
                                        || peer.looksFirewalled()
                                        || has(Fact.LOSSY)
                                        || has(Fact.SMALL_ONLY)),
                        cloned));
    }

    private List<CauseRow> runningPeer() {
        String between = "between this node and " + name();
        boolean onlyTunnel = has(Fact.PING_REPLY) && !has(Fact.AGENT_REPLY);
        boolean onlyProbes = isSilent() && has(Fact.PROBE_REPLY);
        return List.of(
                // A WebSocket connection drops packets only when its queue is full.
                when(
                                has(Fact.OVER_WEBSOCKET)
                                        && (has(Fact.SMALL_ONLY) || has(Fact.LOSSY)),
                                PACKET_LOSS,
                                "the WebSocket connection to " + name() + " loses many packets")
                        .fix("check the network and any proxy between the nodes for overload"),
                when(has(Fact.SMALL_ONLY), PathFaults.smallOnly(name()))
                        .fix(has(Fact.NO_ENTRY_POINT), ENTRY_POINT),
                when(has(Fact.LOSSY), PACKET_LOSS, "many packets " + between + " are lost")
                        .fix(
                                "check the network between the nodes for overload and for limits on UDP")
                        .fix(has(Fact.NO_ENTRY_POINT), ENTRY_POINT),
                when(
                                peer.looksFirewalled() || (onlyProbes && has(Fact.ECHOES_DROPPED)),
                                FIREWALL_DROPS_GOSSIP
                                        .of("the host drops traffic from the tunnel interface")
                                        .on(peer.name()))
                        .because("the agent and the tunnel run")
                        .fix(
                                "on " + name() + ", find the command that allows this traffic",
                                "warren doctor"),
                when(
                                onlyTunnel && (has(Fact.PROBE_LOST) || has(Fact.JOIN_PORT_REFUSED)),
                                PEER_AGENT_DOWN,
                                "the agent of " + silence())
                        .because("its tunnel is up")
                        .fix("start the agent on " + name(), "systemctl start warren")
                        .fix("if the agent runs, list its problems there", "warren status"),
                when(onlyTunnel, PEER_UNREACHABLE, "the agent of " + silence())
                        .because("its tunnel is up, and " + UNKNOWN)
                        .fix(true, doctor()),
                excluded(
                        onlyProbes && mayBeExcluded(),
                        "filters WireGuard",
                        Remedy.of(
                                "if a firewall between the nodes filters WireGuard, allow WireGuard there")),
                when(onlyProbes && has(Fact.FILTERED), TUNNEL_FILTERED, silence())
                        .because(
                                "the tunnel is silent, but its agent answers other UDP packets on the same port")
                        .fix(true, doctor())
                        .fix(
                                "if a firewall between the nodes filters WireGuard, allow WireGuard there")
                        .fix(has(Fact.NO_ENTRY_POINT), ENTRY_POINT),
                when(onlyProbes, PEER_UNREACHABLE, silence())
                        .because("its agent runs and UDP passes, and " + UNKNOWN)
                        .fix("ask again in 15 s, when the path has been checked", "warren status")
                        .fix(true, doctor()),
                when(
                                isSilent() && has(Fact.JOIN_PORT_UNATTENDED) && !othersReach(),
                                PEER_UNREACHABLE,
                                silence())
                        .because("its host is up, but its tunnel is silent")
                        .because(
                                "no agent handles connections to its join port, so the agent hangs or another program has that port")
                        .fix("list the problems on " + name(), "warren status")
                        .fix("if the agent hangs, restart it", "systemctl restart warren")
                        .fix(true, hasUdp() ? openPort() : openRelay()));
    }

    private List<CauseRow> blockedPath() {
        boolean onlyOthers = isSilent() && othersReach();
        boolean behindNat = onlyOthers && has(Fact.BOTH_BEHIND_NAT);
        boolean hostAnswers = has(Fact.JOIN_PORT_OPEN) || has(Fact.JOIN_PORT_REFUSED);
        String host = peer.unresolved().stream().findFirst().orElse("");
        return List.of(
                noCommonIpVersion(onlyOthers, behindNat ? NO_RELAY : UDP_BLOCKED),
                when(
                                isSilent()
                                        && has(Fact.STILL_SENDING)
                                        && has(Fact.PROBE_LOST)
                                        && !has(Fact.JOIN_PORT_REFUSED),
                                UDP_BLOCKED,
                                silence())
                        .because("its packets still reached this node a few seconds ago")
                        .fix(!hasUdp(), openRelay())
                        .fix(
                                "allow inbound "
                                        + port()
                                        + " on "
                                        + name()
                                        + " and in any upstream firewalls"),
                when(isSilent() && !host.isEmpty() && !hostAnswers, ENDPOINT_UNRESOLVED, silence())
                        .because("its host name " + host + " does not resolve on this host")
                        .fix(
                                "check the DNS record and this host's resolver",
                                "getent hosts " + ShellText.quote(host))
                        .fix(isLongGone(), forget()),
                silentRelay(behindNat, NO_RELAY),
                when(behindNat, NO_RELAY, silence())
                        .because("other nodes reach it")
                        .because("both nodes are behind NAT and no relay connects them")
                        .fix(true, openRelay())
                        .fix(hasUdp(), "forward " + port() + " to one of the two nodes"),
                when(onlyOthers && !hasUdp(), UDP_BLOCKED, silence())
                        .because("other nodes reach it")
                        .because(
                                "this node uses WebSocket, so traffic between the two needs a relay")
                        .fix(true, openRelay()),
                when(onlyOthers && hearsThisNode(), UDP_BLOCKED, silence())
                        .because("other nodes reach it, and it receives this node's packets")
                        .fix("open " + port() + " towards this node in any upstream firewalls")
                        .fix(!peer.possibleRelays().isEmpty(), openRelay()),
                when(onlyOthers, UDP_BLOCKED, silence())
                        .because("other nodes reach it")
                        .fix(true, openPort())
                        .fix(true, openRelay())
                        .fix(has(Fact.NO_ENTRY_POINT), ENTRY_POINT));
    }

    private List<CauseRow> silentHost() {
        boolean alone = !othersConnected && !peer.isRunning();
        return List.of(
                // Other peers may still count as connected for some seconds after an eviction.
                excluded(
                        isSilent()
                                && has(Fact.JOIN_PORT_OPEN)
                                && has(Fact.NO_PUBLIC_ADMIN)
                                && member().record().isWorker(),
                        "blocks UDP",
                        hasUdp() ? openPort() : openRelay()),
                when(isSilent() && has(Fact.JOIN_PORT_OPEN), UDP_BLOCKED, silence())
                        .because("UDP gets no reply, but its join port accepts TCP connections")
                        .fix(true, doctor())
                        .fix(true, hasUdp() ? openPort() : openRelay())
                        .fix(has(Fact.NO_ENTRY_POINT), ENTRY_POINT),
                when(isSilent() && has(Fact.JOIN_PORT_REFUSED), PEER_AGENT_DOWN, silence())
                        .because("its host is up but refuses connections to Warren")
                        .fix("start the agent on " + name(), "systemctl start warren")
                        .fix(
                                "if the agent runs, look there for a firewall that rejects Warren",
                                "warren doctor")
                        .fix(isGone(), forget("has left the cluster")),
                silentRelay(isSilent(), PEER_UNREACHABLE),
                when(isSilent(), PEER_UNREACHABLE, silence())
                        .because(!isLostToAll(), UNKNOWN)
                        .because(
                                alone,
                                "this node reaches no peer at all, so the fault may be in its own network")
                        .because(mayBeExcluded(), MAY_BE_EXCLUDED)
                        .because(
                                isLostToAll(),
                                "the nodes that this node reaches get no answer from it either, so its host is probably off or disconnected")
                        .fix(
                                "check that "
                                        + name()
                                        + " is running and connected, and test its host there",
                                "warren doctor")
                        .fix(mayBeExcluded(), CHECK_MEMBERSHIP)
                        .fix(isLongGone() && !mayBeExcluded(), forget())
                        .fix(alone, RECONNECT)
                        .fix(alone && has(Fact.NO_ENTRY_POINT), ENTRY_POINT));
    }

    // Rows that appear twice.

    /// @param fault what a firewall does if it is the cause instead
    private CauseRow excluded(boolean condition, String fault, Remedy allow) {
        return when(condition, PEER_UNREACHABLE, silence())
                .because("its agent runs, so it has dropped this worker, or a firewall " + fault)
                .fix(true, CHECK_MEMBERSHIP)
                .fix(true, allow)
                .fix(has(Fact.NO_ENTRY_POINT), ENTRY_POINT);
    }

    private CauseRow silentRelay(boolean condition, ProblemCode code) {
        String relay = peer.silentRelays().stream().findFirst().orElse("");
        return when(condition && !relay.isEmpty(), code, silence())
                .because("this node does not reach its relay " + relay + " either")
                .fix("test the relay from this node", "warren why " + ShellText.quote(relay))
                .fix(
                        "if the relay is gone for good, pipe `warren invite --worker --dial HOST` from each admin into `warren join -` on a new public host");
    }

    private CauseRow noCommonIpVersion(boolean condition, ProblemCode code) {
        String versions =
                has(Fact.ONLY_IPV4)
                        ? "IPv4, and this node only IPv6"
                        : "IPv6, and this node only IPv4";
        return when(
                        condition && (has(Fact.ONLY_IPV4) || has(Fact.ONLY_IPV6)),
                        code,
                        name() + " and this node share no IP version")
                .because(name() + " has only " + versions)
                .because("they need a relay that has both versions")
                .fix(
                        othersConnected && isGone(),
                        "check that " + name() + " is running, because no node reaches it")
                .fix(true, openRelay("a member that has IPv4 and IPv6"))
                .fix(
                        "give this host an "
                                + (has(Fact.ONLY_IPV4) ? "IPv4" : "IPv6")
                                + " address and route");
    }

    // The findings of other checks.

    /// The first finding that explains the silence. Drops at the tunnel's port count as a fault
    /// only if the table selects them here; [HealthReport] tolerates all others.
    private @Nullable Diagnosis blocking(List<Diagnosis> findings) {
        return first(
                findings,
                it ->
                        peer.isConnected()
                                ? FIREWALL_DROPS_GOSSIP.matches(it)
                                        || GOSSIP_NOT_LISTENING.matches(it)
                                : ProblemCode.impact(it) == ProblemCode.Impact.TUNNEL
                                        || (it.node() != null && ROUTE_CONFLICT.matches(it)));
    }

    /// Prefers the local finding with the same code, so that a problem is reported once.
    private @Nullable Diagnosis route() {
        Diagnosis route = peer.route();
        return route == null
                        || peer.isConnected()
                        || EntryPointCause.isRouteUnneeded(peer, entryFailures)
                ? null
                : Objects.requireNonNullElse(
                        first(local, it -> it.code().equals(route.code())), route);
    }

    private @Nullable Diagnosis entryFailure() {
        return EntryPointCause.find(peer, entryFailures).map(EntryFailure::finding).orElse(null);
    }

    private static @Nullable Diagnosis first(List<Diagnosis> all, Predicate<Diagnosis> wanted) {
        return all.stream().filter(wanted).findFirst().orElse(null);
    }

    // Conditions.

    private boolean has(Fact fact) {
        return peer.has(fact);
    }

    private boolean isSilent() {
        return !peer.isConnected();
    }

    private boolean hasUdp() {
        return !has(Fact.USES_ENTRY_POINT);
    }

    private boolean othersReach() {
        return peer.remote() != null;
    }

    /// If no member reaches the peer while this node reaches the others, the fault is not here.
    private boolean isLostToAll() {
        return othersConnected
                && state() == MemberState.DEAD
                && !othersReach()
                && !has(Fact.STILL_SENDING)
                && !has(Fact.JOIN_PORT_OPEN);
    }

    /// Whether this node may have been evicted, or missed too many rotations, without being told.
    private boolean mayBeExcluded() {
        return has(Fact.NO_PUBLIC_ADMIN)
                && !othersConnected
                && !has(Fact.JOIN_PORT_OPEN)
                && !has(Fact.JOIN_PORT_REFUSED);
    }

    private boolean hearsThisNode() {
        Long heard = peer.remote() == null ? null : peer.remote().heardSeconds();
        return heard != null
                && heard <= RECENT_SECONDS
                && silentFor().toSeconds() > 2 * RECENT_SECONDS;
    }

    /// Whether the members agree that the peer is dead, and this node has no sign of the contrary.
    private boolean isGone() {
        return state() == MemberState.DEAD && !peer.isRunning();
    }

    private boolean isLongGone() {
        return isGone() && silentFor().compareTo(LONG_SILENCE) >= 0;
    }

    private Duration silentFor() {
        return Duration.between(peer.silentPeer().since(), peer.tested());
    }

    private Member member() {
        return peer.silentPeer().member();
    }

    private MemberState state() {
        return member().state();
    }

    // Remedies and phrases.

    private Remedy doctor() {
        return Remedy.of("look for a local cause on " + name(), "warren doctor");
    }

    private Remedy openPort() {
        return Remedy.of(
                "open " + port() + " between " + name() + " and this node in both directions");
    }

    private Remedy openRelay() {
        return openRelay("a node that both reach");
    }

    private Remedy openRelay(String anyRelay) {
        String relay = peer.possibleRelays().stream().findFirst().orElse(anyRelay);
        return Remedy.of(
                "open UDP "
                        + RelayOptions.PORT
                        + " on "
                        + relay
                        + ", and keep `relay = on` there, so that it can relay");
    }

    private Remedy forget() {
        return forget("is permanently gone");
    }

    private Remedy forget(String condition) {
        return Remedy.of(
                "if " + name() + " " + condition + ", forget it on an admin",
                "warren forget " + ShellText.quote(peer.handle()));
    }

    private String expiry() {
        Duration timeout = member().record().forgetAfter();
        return timeout == null || state() == MemberState.FORGOTTEN
                ? "the cluster has forgotten it"
                : "the cluster forgets it once it has been dead for " + timeout.toSeconds() + " s";
    }

    private String successor() {
        NodeRecord other = peer.successor();
        return other == null ? "" : other.name() + " (" + PeerTester.shortId(other.id()) + ")";
    }

    private String port() {
        return "UDP " + peer.port();
    }

    private String silence() {
        String since = " since " + TIME.format(peer.silentPeer().since());
        return name()
                + " has not answered"
                + (silentFor().toSeconds() < RECENT_SECONDS ? "" : since);
    }

    private String name() {
        return peer.name() + (peer.name().equals(peer.handle()) ? "" : " (" + peer.handle() + ")");
    }
}
