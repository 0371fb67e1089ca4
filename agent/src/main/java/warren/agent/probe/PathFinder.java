// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.firewall.NftRuleset;
import warren.agent.host.ProbeSocket;
import warren.agent.path.OwnNat;
import warren.agent.path.PathNews;
import warren.agent.path.PeerPath;
import warren.agent.path.Reach;
import warren.agent.path.Relays;
import warren.cluster.node.BoundedMap;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;
import warren.tunnel.relay.RelayOptions;

/// Finds how each peer is reached: directly, or through a member that forwards. Sends the questions
/// that [PeerPath] and [Relays] ask for, and tells them the answers. Confined to the `paths` loop.
///
/// It looks at all peers several times a second, and there may be a thousand. What follows from all
/// of them together it works out only when the [Summary] of one has changed.
final class PathFinder {
    /// How many members are tried as relays at once.
    private static final int SEARCHED = 4;

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// How long a new peer behind a NAT waits for an endpoint that answers.
    private static final long AWAITED_NANOS = TimeUnit.SECONDS.toNanos(4);

    /// How long a member that others reach is out of this node's reach before it looks for relays.
    private static final long CUT_OFF_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// The pause, for each peer, between two times that something is worked out from all of them.
    /// That takes about a hundredth of it.
    private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final int MAX_QUESTIONS = 10_000;

    /// What this node knows of itself and the others, by records and links.
    ///
    /// @param named the relays in its own record
    /// @param own whether an address is one of its own
    /// @param near whether an address is on one of its links
    record Known(
            NodeId self,
            List<NodeId> named,
            Predicate<IpAddress> own,
            Predicate<IpAddress> near,
            List<Reach> members) {}

    /// Sends a small question.
    interface Outbox {
        /// @return its counter, or -1 if the peer has no key yet
        long ask(NodeId peer, Endpoint to, int hops);
    }

    /// What a question is for.
    private enum Purpose {
        /// To reach the peer's tunnel there.
        REACH,
        /// To have the peer forward to this node.
        REGISTER,
        /// To have the peer ask this node. It goes through the tunnel.
        CALL
    }

    private record Question(NodeId peer, Endpoint to, Purpose purpose) {}

    /// All that others learn of a peer's path, and that the choice of relays depends on.
    ///
    /// @param at the endpoint in use
    /// @param outside this node's endpoint beyond its NAT, as the peer sees it; null if there is
    ///     none between
    /// @param awaited whether an endpoint is still looked for, and will be set
    /// @param cutOff whether it is out of this node's reach, and not of others'
    private record Summary(
            @Nullable Endpoint at,
            boolean relayed,
            boolean works,
            @Nullable Endpoint outside,
            boolean awaited,
            boolean cutOff) {
        static final Summary NEW = new Summary(null, false, false, null, false, false);

        boolean isDirect() {
            return works && !relayed && at != null;
        }
    }

    private final class Peer {
        private final PeerPath path;
        private final long sinceNanos;
        private Reach reach;
        private Summary summary = Summary.NEW;

        /// Where the peer sees this node's datagrams come from, by the endpoint that they went to.
        private final Map<Endpoint, Endpoint> seen = BoundedMap.byAge(8);

        /// The endpoints that have answered since the path was last lost.
        private final Set<Endpoint> answering = Collections.newSetFromMap(BoundedMap.byAge(8));

        private @Nullable Endpoint seenByRelay;

        Peer(Reach reach, long nowNanos) {
            this.reach = reach;
            this.sinceNanos = nowNanos;
            this.path = new PeerPath(known.self().compareTo(reach.id()) < 0, this::kind, nowNanos);
        }

        private PeerPath.Kind kind(Endpoint at) {
            if (at.port() == RelayOptions.PORT && !reach.direct().contains(at)) {
                return PeerPath.Kind.RELAY;
            }
            if (reach.trusted().contains(at.address())) {
                return PeerPath.Kind.TRUSTED;
            }
            return known.near().test(at.address()) ? PeerPath.Kind.NEAR : PeerPath.Kind.FAR;
        }

        void reached(Endpoint at, Endpoint from, long nowNanos) {
            seen.put(at, from);
            changed |= answering.add(at);
            path.answered(at, nowNanos);
        }

        /// Whether the peer sees an address of this host although others are between the two.
        boolean seesNoNat() {
            Endpoint at = summary.at();
            return summary.isDirect()
                    && summary.outside() == null
                    && seen.containsKey(at)
                    && kind(Objects.requireNonNull(at)) == PeerPath.Kind.FAR;
        }

        /// @return whether its summary has changed
        boolean renew(long nowNanos) {
            Endpoint at = path.current();
            boolean relayed = path.isRelayed();
            boolean far = at != null && kind(at) == PeerPath.Kind.FAR; // on a link there is no NAT
            Endpoint outside = far ? seen.get(at) : null;
            if (!path.works() && summary.works()) {
                answering.clear();
            }
            Summary before = summary;
            summary =
                    new Summary(
                            at,
                            relayed,
                            path.works(),
                            outside == null || known.own().test(outside.address()) ? null : outside,
                            at == null
                                    && !reach.relays().isEmpty()
                                    && nowNanos - sinceNanos < AWAITED_NANOS,
                            reach.alive() && path.isLost(nowNanos, CUT_OFF_NANOS));
            return !summary.equals(before);
        }
    }

    private final ClusterId cluster;
    private final Outbox outbox;
    private final Relays relays = new Relays();
    private final NavigableMap<NodeId, Peer> peers = new TreeMap<>();
    private final Map<Long, Question> questions = BoundedMap.byAge(MAX_QUESTIONS);
    private Known known = new Known(new NodeId(0, 0), List.of(), _ -> true, _ -> true, List.of());
    private List<NodeId> named = List.of();
    private Map<NodeId, Endpoint> usable = Map.of();
    private PathNews news = PathNews.NONE;

    private final long sinceNanos;

    /// Whether [#know] was called, or another endpoint answered, since the last [#arrange].
    private boolean changed;

    private long arrangeNanos;

    PathFinder(ClusterId cluster, Outbox outbox, long nowNanos) {
        this.cluster = cluster;
        this.outbox = outbox;
        this.sinceNanos = nowNanos;
    }

    void know(Known now, long nowNanos) {
        known = now;
        changed = true;
        named = named.isEmpty() ? now.named() : named;
        peers.keySet().retainAll(now.members().stream().map(Reach::id).collect(Collectors.toSet()));
        for (Reach reach : now.members()) {
            Peer peer = peers.computeIfAbsent(reach.id(), _ -> new Peer(reach, nowNanos));
            if (!reach.trusted().equals(peer.reach.trusted())) {
                peer.path.moved(nowNanos);
            }
            peer.reach = reach;
        }
    }

    /// Notes that this node has other addresses: nobody knows where it is now.
    void moved(long nowNanos) {
        relays.remind(nowNanos);
        peers.values().forEach(peer -> peer.path.moved(nowNanos));
    }

    void observe(NodeId id, PeerState state, long nowNanos) {
        Peer peer = peers.get(id);
        if (peer != null) {
            Endpoint at = state.endpoint();
            peer.path.observe(
                    at == null ? null : at.withoutSource(),
                    state.rxBytes(),
                    state.txBytes(),
                    nowNanos);
        }
    }

    /// Notes a question of a peer.
    ///
    /// @return whether to call [#run] now
    boolean askedBy(NodeId id, Endpoint from, long nowNanos) {
        Peer peer = peers.get(id);
        if (peer == null || peer.kind(from.withoutSource()) == PeerPath.Kind.RELAY) {
            return false; // a relay asks whether this node is where it says, and not for a path
        }
        return from.address().equals(inside(peer))
                ? peer.path.called(nowNanos)
                : peer.path.askedFrom(from.withoutSource(), nowNanos);
    }

    private IpAddress inside(Peer peer) {
        return NodeAddress.of(cluster, peer.reach.id());
    }

    /// Notes an answer, also to a question about the path's MTU.
    ///
    /// @param seen from where the question came
    /// @return whether to call [#run] now
    boolean answered(NodeId id, long counter, Endpoint from, Endpoint seen, long nowNanos) {
        Peer peer = peers.get(id);
        if (peer == null) {
            return false;
        }
        Question question = questions.get(counter);
        if (question == null) {
            // About the MTU, or an old answer that somebody repeats: it moves no path.
            Endpoint at = from.withoutSource();
            if (at.equals(peer.path.current())) {
                peer.reached(at, seen, nowNanos);
            }
            return false;
        }
        if (!question.peer().equals(id)) {
            return false;
        }
        questions.remove(counter);
        switch (question.purpose()) {
            case REACH -> peer.reached(question.to(), seen, nowNanos);
            case REGISTER -> {
                relays.answered(peer.reach.id(), nowNanos);
                Endpoint tunnel = peer.path.current();
                if (!seen.equals(peer.seenByRelay) && tunnel != null && peer.summary.isDirect()) {
                    // This node's NAT has changed. Other members have to know its new endpoint.
                    ask(peer, tunnel, Purpose.REACH, 0);
                }
                peer.seenByRelay = seen;
            }
            case CALL -> peer.path.answeredInside(nowNanos);
        }
        return true;
    }

    /// Sends what is due, and returns when to call again.
    long run(long nowNanos) {
        relays.questions(nowNanos)
                .forEach(
                        (id, at) -> {
                            Peer relay = peers.get(id);
                            if (relay != null) { // or it has just left
                                ask(relay, at, Purpose.REGISTER, 0);
                            }
                        });
        Set<Endpoint> inUse = new HashSet<>();
        for (Peer peer : peers.values()) {
            PeerPath.Round round = peer.path.next(nowNanos);
            round.direct().forEach(at -> ask(peer, at, Purpose.REACH, round.hops()));
            if (round.call()) {
                Endpoint inside = Endpoint.of(inside(peer), NftRuleset.INSIDE_PORT);
                ask(peer, inside, Purpose.CALL, 0);
            }
            if (peer.path.isBusy(nowNanos) && peer.path.isRelayed()) {
                inUse.add(Objects.requireNonNull(peer.path.current()));
            }
        }
        relays.use(inUse, nowNanos);
        if (arrangeNanos - nowNanos > 0) {
            return earlier(arrangeNanos, dueNanos(nowNanos));
        }
        arrangeNanos = nowNanos + peers.size() * PAUSE_NANOS;
        boolean untold = news.nat() != null && !news.nat().told();
        if (isRenewed(nowNanos) || changed || untold) {
            arrange(nowNanos);
        }
        return dueNanos(nowNanos);
    }

    private long dueNanos(long nowNanos) {
        long next = earlier(nowNanos + PERIOD_NANOS, relays.dueNanos(nowNanos));
        for (Peer peer : peers.values()) {
            next = earlier(next, peer.path.dueNanos(nowNanos));
        }
        return next;
    }

    /// Updates the summary of all peers.
    ///
    /// @return whether that of one has changed, or which relays are usable
    private boolean isRenewed(long nowNanos) {
        boolean any = !relays.usable().equals(usable);
        for (Peer peer : peers.values()) {
            any |= peer.renew(nowNanos);
        }
        return any;
    }

    /// Chooses relays, tells all peers' paths which they may use, and prepares [#news].
    private void arrange(long nowNanos) {
        changed = false;
        chooseRelays(nowNanos);
        usable = relays.usable();
        for (Peer peer : peers.values()) {
            peer.path.know(peer.reach, relaysTo(peer), nowNanos);
        }
        news = describe(nowNanos);
    }

    private List<Endpoint> relaysTo(Peer peer) {
        if (peer.summary.isDirect() || usable.isEmpty()) {
            return List.of();
        }
        Set<NodeId> both = new HashSet<>(peer.reach.relays());
        both.addAll(named);
        return relays.of(known.self(), peer.reach.id(), both);
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void ask(Peer peer, Endpoint at, Purpose purpose, int hops) {
        long counter = outbox.ask(peer.reach.id(), at, hops == 0 ? ProbeSocket.HOPS : hops);
        if (counter >= 0) {
            questions.put(counter, new Question(peer.reach.id(), at, purpose));
        }
    }

    /// Has relays forward to this node. A node behind a NAT registers at all that others name, so
    /// that they reach it there. Any other does when it needs a relay itself.
    private void chooseRelays(long nowNanos) {
        List<NodeId> others = new ArrayList<>();
        boolean needed = !named.isEmpty();
        for (Peer peer : peers.values()) {
            others.addAll(peer.reach.relays());
            needed |= !peer.summary.isDirect() && !peer.reach.relays().isEmpty();
        }
        Set<NodeId> wanted = new HashSet<>(named);
        if (needed) {
            wanted.addAll(others);
        }
        List<NodeId> candidates = Relays.ranked(known.self(), able(), others, peers.size());
        if (named.size() < NodeContent.MAX_RELAYS) {
            candidates.stream().limit(SEARCHED).forEach(wanted::add);
        }
        wanted.retainAll(peers.keySet());
        Map<NodeId, Endpoint> at = new HashMap<>();
        for (NodeId each : wanted) {
            Summary relay = Objects.requireNonNull(peers.get(each)).summary;
            if (relay.isDirect()) {
                IpAddress address = Objects.requireNonNull(relay.at()).address();
                at.put(each, Endpoint.of(address, RelayOptions.PORT));
            }
        }
        relays.want(wanted, at, nowNanos);
        named = relays.choose(named.stream().filter(peers::containsKey).toList(), candidates);
    }

    /// The members that may forward for this node: those beyond its NAT, which others there reach
    /// too, unless they need relays themselves. Without a NAT, a node needs relays only if it does
    /// not reach a member that others do. Then any may do.
    private Set<NodeId> able() {
        Set<NodeId> beyond = new HashSet<>();
        Set<NodeId> direct = new HashSet<>();
        boolean cutOff = false;
        for (Peer peer : peers.values()) {
            cutOff |= peer.summary.cutOff();
            if (peer.summary.isDirect() && peer.reach.alive()) {
                direct.add(peer.reach.id());
                if (peer.summary.outside() != null && peer.reach.relays().isEmpty()) {
                    beyond.add(peer.reach.id());
                }
            }
        }
        return beyond.isEmpty() && cutOff ? direct : beyond;
    }

    boolean isRelayed(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.path.isRelayed();
    }

    /// What the other loops may know of the paths, as [#run] left them.
    PathNews news() {
        return news;
    }

    private PathNews describe(long nowNanos) {
        Map<NodeId, PathNews.Path> paths = new HashMap<>();
        Map<IpAddress, NodeId> forwarders = forwarders();
        peers.forEach(
                (id, peer) -> {
                    Summary now = peer.summary;
                    Endpoint through = now.relayed() ? now.at() : null;
                    NodeId relay = through == null ? null : forwarders.get(through.address());
                    boolean nat = now.outside() != null;
                    paths.put(
                            id,
                            new PathNews.Path(relay, through, now.awaited(), nat, peer.answering));
                });
        return new PathNews(paths, named, nat(nowNanos));
    }

    private @Nullable OwnNat nat(long nowNanos) {
        List<Endpoint> seen =
                peers.values().stream()
                        .map(peer -> peer.summary.outside())
                        .flatMap(Stream::ofNullable)
                        .toList();
        boolean told = !named.isEmpty() || nowNanos - sinceNanos >= AWAITED_NANOS;
        return OwnNat.of(seen, peers.values().stream().anyMatch(Peer::seesNoNat), told);
    }

    /// The members by their addresses.
    private Map<IpAddress, NodeId> forwarders() {
        Map<IpAddress, NodeId> all = new HashMap<>();
        for (Peer peer : peers.values()) {
            peer.reach.direct().forEach(at -> all.putIfAbsent(at.address(), peer.reach.id()));
        }
        for (Peer peer : peers.values()) {
            Endpoint at = peer.summary.at();
            if (at != null && !peer.summary.relayed()) {
                all.put(at.address(), peer.reach.id());
            }
        }
        return all;
    }

    /// The endpoints to set, once each.
    Map<NodeId, Endpoint> takeChoices() {
        Map<NodeId, Endpoint> choices = new HashMap<>();
        peers.forEach(
                (id, peer) -> {
                    Endpoint choice = peer.path.takeChoice();
                    if (choice != null) {
                        choices.put(id, choice);
                    }
                });
        return choices;
    }
}
