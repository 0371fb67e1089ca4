// SPDX-License-Identifier: Apache-2.0
package warren.agent.why;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Host;
import warren.agent.kernel.HostNetwork;
import warren.agent.kernel.Kernel;
import warren.agent.member.GossipLoop;
import warren.agent.path.PathNews;
import warren.agent.why.Places.Place;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.HostPort;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.control.Explanation;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.PathSide;
import warren.control.PeerStatus;
import warren.control.RefusedException;
import warren.control.Step;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Explains paths that begin on this node: tries them, looks at both sides, and has [Diagnosis]
/// judge. Thread-safe; blocks for three seconds at most.
final class Examiner {
    /// A handshake and a ping around the world take less.
    static final Duration PING = Duration.ofMillis(800);

    static final Duration ASK = Duration.ofMillis(1100);

    /// How many members are asked about one that does not answer.
    private static final int MESSENGERS = 3;

    /// A node is called dead some seconds after its last words.
    private static final long SLACK_SECONDS = 30;

    /// Of IPv6 and UDP.
    private static final int HEADERS = 48;

    private final Inquiries.Parts parts;
    private final GossipLoop gossip;
    private final Lookout lookout;
    private final Places places;
    private final Questioner questioner;

    Examiner(Inquiries.Parts parts, Lookout lookout, Places places, Questioner questioner) {
        this.parts = parts;
        this.gossip = parts.gossip();
        this.lookout = lookout;
        this.places = places;
        this.questioner = questioner;
    }

    /// @param source a container of this node; null for the node itself
    /// @param to a node, a container or an address
    Explanation examine(@Nullable IpAddress source, String to) throws IOException {
        Place end;
        try {
            end = places.find(to);
        } catch (RefusedException e) {
            Eviction eviction = places.eviction(to);
            if (eviction == null) {
                throw e;
            }
            return bad("member", SameCluster.evicted(eviction.name()));
        }
        String apart = apart(source, end);
        if (apart != null) {
            return bad("network", apart);
        }
        return end.node() == null
                ? near(source, end.address())
                : far(source, end.node(), end.address());
    }

    /// Says so where the ends are on networks that do not reach each other; null where they do. A
    /// node reaches its own containers on any network.
    private @Nullable String apart(@Nullable IpAddress source, Place end) {
        IpAddress target = end.address();
        if (target == null || (source == null && end.node() == null)) {
            return null;
        }
        ContainerNetwork from =
                source == null ? parts.cluster().network().common() : network(source);
        ContainerNetwork to = network(target);
        if (from.equals(to)) {
            return null;
        }
        return source == null
                ? ("only containers on the isolated network %s reach %s; run `warren why"
                                + " CONTAINER %2$s`")
                        .formatted(to, target)
                : ("%s is on the network %s and %s on %s, which are isolated from each"
                                + " other; connect one container to both")
                        .formatted(source, from, target, to);
    }

    /// @param container its IPv4 address, or its IPv6 address, which ends with the same bits
    private ContainerNetwork network(IpAddress container) {
        return parts.cluster().network().around(IpAddress.v4((int) container.low()));
    }

    private Explanation bad(String about, String text) {
        return new Explanation(false, text, List.of(Step.bad(own().name(), about, text)));
    }

    private NodeRecord own() {
        return gossip.view().own();
    }

    /// Explains a path that does not leave this node.
    private Explanation near(@Nullable IpAddress source, @Nullable IpAddress target)
            throws IOException {
        String here = own().name();
        if (target != null && lookout.find(target) == null && !lookout.isHost(target)) {
            return bad("container", Diagnosis.missing(here, target.toString()));
        }
        PathSide side = lookout.look(null, ends(source, target));
        String fine = (target == null ? here : target + " on " + here) + " answers its own node";
        return side.steps().stream()
                .filter(Step::isBad)
                .findFirst()
                .map(it -> new Explanation(false, "on " + here + ", " + it.text(), side.steps()))
                .orElse(new Explanation(true, fine, side.steps()));
    }

    private static List<IpAddress> ends(@Nullable IpAddress source, @Nullable IpAddress target) {
        return Stream.of(source, target).flatMap(Stream::ofNullable).toList();
    }

    private Explanation far(@Nullable IpAddress source, Member peer, @Nullable IpAddress target)
            throws IOException {
        Trial trial = tryOut(peer, target);
        String what = target == null ? null : target.toString();
        MemberQuestion question = MemberQuestion.about(Ask.SIDE, own().id().toString(), what);
        byte[] answer =
                trial.tunnel() ? questioner.ask(peer, question, ASK) : askOthers(peer, question);
        PathSide other = answer == null ? null : Message.read(PathSide.class, answer);
        if (target != null && other != null && trial.tunnel() && isPuzzling(trial, other)) {
            // Somebody may have changed a firewall a moment ago: both agents see to it at once.
            if (reaches(target)) {
                trial = trial.withContainer();
            }
            byte[] second = questioner.ask(peer, question, ASK);
            other = second == null ? other : Message.read(PathSide.class, second);
        }
        if (target != null && !network(target).isCommon() && isFound(other)) {
            trial = trial.withContainer(); // this node itself does not reach it
        }
        return new Diagnosis(
                        own().name(),
                        peer.record().name(),
                        what,
                        sameCluster(peer).steps(),
                        lookout.look(peer, ends(source, target)),
                        other,
                        trial.tunnel() && other != null ? trial.withAgent() : trial,
                        surroundings(peer))
                .explain();
    }

    /// Whether the other side has the container, and finds no fault.
    private static boolean isFound(@Nullable PathSide other) {
        return other != null
                && other.steps().stream().noneMatch(Step::isBad)
                && other.steps().stream().anyMatch(it -> it.about().equals("container"));
    }

    /// Whether a container is silent though its node finds no fault.
    private static boolean isPuzzling(Trial trial, PathSide other) {
        return !trial.container() && other.steps().stream().noneMatch(Step::isBad);
    }

    private boolean reaches(IpAddress container) {
        // Connection tracking takes all pings of one agent for one exchange, and so do the counters
        // of what is forwarded.
        parts.host().sendStray(container);
        return parts.host().isAnswering(container, PING);
    }

    /// Asks a node that does not answer this one, through others.
    private byte @Nullable [] askOthers(Member peer, MemberQuestion question) {
        List<Member> messengers =
                questioner.connected().stream()
                        .filter(member -> !member.id().equals(peer.id()))
                        .limit(MESSENGERS)
                        .toList();
        return questioner.askAll(messengers, question.by(peer.id().toString()), ASK).stream()
                .findFirst()
                .map(Questioner.Answer::json)
                .orElse(null);
    }

    private Trial tryOut(Member peer, @Nullable IpAddress target) {
        Host host = parts.host();
        // IPv6 has at least 1280 bytes, whatever the path takes.
        int size = Math.max(parts.reconciler().ways().mtu(peer.id()), HostNetwork.MIN_MTU);
        Later<Boolean> node = questioner.begin(() -> host.isAnswering(peer.address(), PING));
        Later<Boolean> agent = questioner.begin(() -> questioner.echoes(peer, 0, PING));
        Later<Boolean> wide = questioner.begin(() -> questioner.echoes(peer, size - HEADERS, PING));
        Later<Boolean> container = questioner.begin(() -> target == null || reaches(target));
        Later.await(host, List.of(node, agent, wide, container), PING.plusMillis(200));
        boolean answers = isTrue(agent);
        return new Trial(
                isTrue(node), answers, answers ? size : 0, isTrue(wide), isTrue(container));
    }

    private static boolean isTrue(Later<Boolean> later) {
        return Boolean.TRUE.equals(later.value());
    }

    private SameCluster sameCluster(Member peer) throws IOException {
        boolean apart = parts.rejoiner().apart().stream().anyMatch(it -> it.id().equals(peer.id()));
        return new SameCluster(
                own().name(),
                peer.record().name(),
                parts.rejoiner().outcast(),
                peer.state(),
                apart,
                gossip.standing().epochs().stream().map(Epoch::tag).toList(),
                peer.record().content().epochs());
    }

    private Surroundings surroundings(Member peer) throws IOException {
        List<Member> all = gossip.view().members();
        long listed = all.stream().filter(each -> each.state().isListed()).count();
        List<HostPort> theirs = peer.record().content().endpoints();
        boolean secluded = !Public.any(theirs) && !Public.any(own().content().endpoints());
        PeerStatus status = status(peer);
        String name = peer.record().name();
        boolean unique = all.stream().filter(it -> it.record().name().equals(name)).count() == 1;
        return new Surroundings(
                unique ? name : peer.id().toString(),
                peer.state(),
                String.join(", ", theirs.stream().map(HostPort::toString).toList()),
                parts.config().tunnelPort(),
                listed > 1 && questioner.connected().isEmpty(),
                secluded && !isNear(theirs),
                isDeaf(peer, status),
                all.stream()
                        .filter(each -> each.state() == MemberState.ALIVE)
                        .anyMatch(each -> Public.any(each.record().content().endpoints())),
                status == null ? "none" : status.path(),
                parts.reconciler().ways().mtu(peer.id()),
                answering(peer),
                status == null ? null : status.lastHandshakeSeconds());
    }

    /// Where the peer was asked, and what came of it.
    private String answering(Member peer) {
        PathNews.Path path = parts.reconciler().paths().paths().get(peer.id());
        Set<Endpoint> answering = path == null ? Set.of() : path.answering();
        return answering.isEmpty()
                ? "nothing has answered yet at " + peer.record().content().endpoints()
                : answering.stream()
                        .map(Endpoint::toString)
                        .collect(Collectors.joining(", ", "answers came from ", ""));
    }

    /// Whether sessions are younger than the silence. They are renewed every two minutes.
    private boolean isDeaf(Member peer, @Nullable PeerStatus status) {
        Long handshake = status == null ? null : status.lastHandshakeSeconds();
        long silent =
                TimeUnit.NANOSECONDS.toSeconds(parts.host().nanoTime() - peer.stateSinceNanos());
        return peer.state() == MemberState.DEAD
                && handshake != null
                && handshake + SLACK_SECONDS < silent;
    }

    /// The peer as `warren peers` shows it.
    @Nullable PeerStatus status(Member peer) {
        String id = peer.id().toString();
        return parts.peers().get().stream()
                .filter(it -> it.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    private boolean isNear(List<HostPort> endpoints) throws IOException {
        try (Kernel kernel = parts.host().openKernel()) {
            HostNetwork network = new HostNetwork(kernel.snapshot());
            return endpoints.stream()
                    .filter(HostPort::isLiteral)
                    .anyMatch(each -> network.isNear(each.address()));
        }
    }
}
