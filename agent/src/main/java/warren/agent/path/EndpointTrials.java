// SPDX-License-Identifier: Apache-2.0
package warren.agent.path;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PeerState;

/// Chooses at which endpoint the tunnel tries a peer. Confined to the reconcile loop; remembers
/// which it tried last, and when.
///
/// An endpoint is set in three cases only: the peer has none, or one inside the tunnel; its node
/// announced other endpoints and the one in use is quiet; or what was sent to the one in use has
/// been unanswered for [#TIMEOUT] and there is another to try. So an endpoint that WireGuard
/// learnt by roaming is never overwritten while it works, nor while nobody needs it: silence says
/// nothing where nothing was asked. A young handshake says that it works, unless the caller knows
/// that [the peer has fallen silent][#distrust] since.
public final class EndpointTrials {
    /// How long one endpoint is tried: two handshake attempts, `Rekey-Timeout` apart.
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// What was tried last for one peer.
    ///
    /// @param sentBytes what had been sent to the peer by then
    private record Attempt(
            Endpoint endpoint, List<Endpoint> candidates, Instant since, long sentBytes) {}

    /// Where a peer was when its last handshake was new.
    private record Heard(Endpoint endpoint, Instant handshake) {}

    private final Map<NodeId, Attempt> attempts = new HashMap<>();
    private final Map<NodeId, Heard> heard = new HashMap<>();
    private final Predicate<IpAddress> inside;
    private Predicate<NodeId> silent = _ -> false;
    private Function<NodeId, @Nullable Endpoint> answering = _ -> null;
    private boolean trying;
    private boolean moved;

    /// @param inside which addresses are reached through the tunnel: an endpoint there is as good
    ///     as none
    public EndpointTrials(Predicate<IpAddress> inside) {
        this.inside = inside;
    }

    /// Whether some endpoint is on trial since the last [#begin]: look again within seconds.
    public boolean isTrying() {
        return trying;
    }

    /// Says which peers do not answer any more, however young their last handshake is: they may
    /// have moved.
    public void distrust(Predicate<NodeId> peers) {
        silent = peers;
    }

    /// Says at which endpoint a peer has just answered, or will be reached by a relay: that is set
    /// whatever was tried before.
    public void prefer(Function<NodeId, @Nullable Endpoint> endpoints) {
        answering = endpoints;
    }

    /// Starts a look at all peers, and forgets the others.
    public void begin(Set<NodeId> peers) {
        attempts.keySet().retainAll(peers);
        heard.keySet().retainAll(peers);
        trying = false;
        moved = false;
    }

    /// Whether a peer was heard at another address since the last [#begin].
    boolean hasMoved() {
        return moved;
    }

    /// The address of the peer at its last fresh handshake; null if there was none.
    @Nullable IpAddress provedAt(NodeId peer) {
        Heard last = heard.get(peer);
        return last == null ? null : last.endpoint().address();
    }

    /// Whether the peer had a session until its device was made anew. It goes on with that, and
    /// notices only after 15 s: something has to be sent to it at once.
    public boolean isAwaited(NodeId peer, Instant now) {
        return lastHeard(peer, now) != null;
    }

    private @Nullable Endpoint lastHeard(NodeId peer, Instant now) {
        Heard last = heard.get(peer);
        return last != null && PeerState.isFresh(last.handshake(), now) ? last.endpoint() : null;
    }

    /// The first endpoint of a peer that the device does not have: where it was last heard, or the
    /// best candidate; null where nothing is known.
    public @Nullable Endpoint first(NodeId peer, List<Endpoint> candidates, Instant now) {
        Endpoint last = lastHeard(peer, now);
        if (last != null) {
            trying |= !candidates.isEmpty() && hasChoice(candidates, last);
            return tried(peer, last, candidates, now, 0);
        }
        if (candidates.isEmpty()) {
            return null;
        }
        trying |= candidates.size() > 1;
        return tried(peer, candidates.getFirst(), candidates, now, 0);
    }

    /// The endpoint to set now, or null to leave the peer's own alone.
    public @Nullable Endpoint next(
            NodeId peer, PeerState state, List<Endpoint> candidates, Instant now) {
        hear(peer, state, now);
        Endpoint next = answering.apply(peer);
        if (next == null && !candidates.isEmpty()) {
            next = choose(peer, state, candidates, now);
        }
        return next == null ? null : tried(peer, next, candidates, now, state.txBytes());
    }

    /// The endpoint for a peer's new key. It stays the same unless a change is due anyway, and a
    /// running trial continues.
    ///
    /// @param former the peer's state under its previous key
    public @Nullable Endpoint afterKeyChange(
            NodeId peer, PeerState former, List<Endpoint> candidates, Instant now) {
        Endpoint next = next(peer, former, candidates, now);
        Attempt last = attempts.get(peer);
        if (last != null) { // the device counts from zero for the new key
            tried(
                    peer,
                    last.endpoint(),
                    last.candidates(),
                    last.since(),
                    last.sentBytes() - former.txBytes());
        }
        Endpoint current = former.endpoint();
        return next != null || current == null ? next : current.withoutSource();
    }

    /// Remembers where the peer is.
    public void hear(NodeId peer, PeerState state, Instant now) {
        Endpoint endpoint = state.endpoint();
        Instant handshake = state.lastHandshake();
        if (endpoint != null
                && handshake != null
                && PeerState.isFresh(handshake, now)
                && !inside.test(endpoint.address())) {
            moved |= !endpoint.address().equals(provedAt(peer));
            heard.put(peer, new Heard(endpoint.withoutSource(), handshake));
        }
    }

    private @Nullable Endpoint choose(
            NodeId peer, PeerState state, List<Endpoint> candidates, Instant now) {
        Endpoint current = state.endpoint();
        if (current == null || inside.test(current.address())) {
            trying |= candidates.size() > 1;
            return candidates.getFirst();
        }
        if (PeerState.isFresh(state.lastHandshake(), now) && !silent.test(peer)) {
            attempts.remove(peer);
            return null;
        }
        Attempt last = attempts.get(peer);
        boolean idle = last != null && state.txBytes() == last.sentBytes();
        trying |= !idle && hasChoice(candidates, current);
        if (last == null) {
            // An adopted or roamed endpoint that went quiet: it gets its time before another does.
            tried(peer, current.withoutSource(), candidates, now, state.txBytes());
            return null;
        }
        if (!last.candidates().equals(candidates)) {
            return candidates.getFirst();
        }
        if (idle) {
            // Nobody has sent anything: the endpoint's time begins when somebody does.
            tried(peer, last.endpoint(), candidates, now, last.sentBytes());
            return null;
        }
        if (Duration.between(last.since(), now).compareTo(TIMEOUT) < 0) {
            return null;
        }
        int index = (candidates.indexOf(last.endpoint()) + 1) % candidates.size();
        Endpoint next = candidates.get(index);
        if (next.equals(current.withoutSource())) {
            tried(peer, next, candidates, now, state.txBytes());
            return null;
        }
        return next;
    }

    /// Whether there is anything to set but what is set.
    private static boolean hasChoice(List<Endpoint> candidates, Endpoint current) {
        return candidates.size() > 1 || !candidates.getFirst().equals(current.withoutSource());
    }

    private Endpoint tried(
            NodeId peer, Endpoint endpoint, List<Endpoint> candidates, Instant now, long sent) {
        attempts.put(peer, new Attempt(endpoint, candidates, now, sent));
        return endpoint;
    }
}
