// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;

/// The endpoints that take turns while a peer is lost and no probe finds it: the pair's relays, and
/// then the previous direct endpoint. Probes cannot test these, because a relay forwards no probes
/// and a peer whose agent is down answers none.
final class Fallbacks {
    /// Enough for the relays of both ends.
    private static final int MAX_HANDSHAKES = 2 * NodeContent.MAX_RELAYS;

    private final FailedEndpoints failed;

    private List<Endpoint> relays = List.of();
    private List<NodeId> announced = List.of();
    private boolean alive;
    private @Nullable Endpoint lastDirect;
    private boolean lastDirectWorked;

    /// Whether the relays of either end have changed during the current turn. For example, the peer
    /// may have just connected over WebSocket to a relay that could not reach it before.
    private boolean outdated;

    private boolean peerChangedRelays;
    private int handshakes;

    Fallbacks(FailedEndpoints failed) {
        this.failed = failed;
    }

    /// @param usable the relays at which this node is registered, in the pair's order of preference
    void update(PeerEndpoints peer, List<Endpoint> usable) {
        outdated |= !relays.containsAll(usable) || !announced.equals(peer.relays());
        peerChangedRelays |= !announced.containsAll(peer.relays());
        relays = List.copyOf(usable);
        announced = peer.relays();
        alive = peer.alive();
    }

    List<Endpoint> relays() {
        return relays;
    }

    /// Whether the peer announces relays, as a node behind NAT does.
    boolean peerNeedsRelays() {
        return !announced.isEmpty();
    }

    /// Whether gossip lists the peer as alive.
    boolean isPeerAlive() {
        return alive;
    }

    @Nullable Endpoint lastDirect() {
        return lastDirect;
    }

    /// Notes that the tunnel uses an endpoint that is not a relay.
    void usedDirect(Endpoint endpoint) {
        lastDirectWorked &= endpoint.equals(lastDirect);
        lastDirect = endpoint;
    }

    /// Notes that an endpoint has passed its check.
    void passed(Endpoint endpoint) {
        lastDirectWorked |= endpoint.equals(lastDirect);
        outdated = false;
        peerChangedRelays = false;
        handshakes = 0;
    }

    /// Whether the relays have changed, so that their turns start over.
    boolean hasNewRelay() {
        return outdated && alive && !relays.isEmpty();
    }

    /// Whether the peer has announced a new relay since the last check passed. A peer that cannot
    /// reach a member does that, so it is probably waiting at the relay.
    boolean isPeerWaiting() {
        return peerChangedRelays && !relays.isEmpty();
    }

    /// Whether the turn that starts now may repeat an unanswered handshake. The number is limited,
    /// or the handshakes with an unreachable member would never end. Handshakes because of a
    /// filter need no such limit, since [FailedEndpoints] forgets old failures.
    boolean takeHandshake() {
        boolean allowed = alive && handshakes < MAX_HANDSHAKES;
        handshakes += allowed ? 1 : 0;
        return allowed;
    }

    private List<Endpoint> all() {
        List<Endpoint> all = new ArrayList<>(relays);
        if (lastDirect != null && (!alive || (lastDirectWorked && !failed.contains(lastDirect)))) {
            all.add(lastDirect);
        }
        return all;
    }

    /// The next endpoint for a silent peer; null if the current turn continues.
    @Nullable Endpoint afterSilence(@Nullable Endpoint current, long silentNanos) {
        List<Endpoint> all = all();
        boolean relayed = current != null && relays.contains(current);
        long turnNanos = !alive ? Timings.AGENTLESS_TURN : relayed ? Timings.RELAY_TURN : 0;
        boolean continues = all.contains(current) && silentNanos < turnNanos;
        return continues && !(relayed && hasNewRelay()) ? null : next(all, current);
    }

    /// The next endpoint after `current` has failed its check; null if there is none.
    @Nullable Endpoint afterFailure(@Nullable Endpoint current, Predicate<Endpoint> mayTry) {
        List<Endpoint> all = all();
        if (!lastDirectWorked) { // `current` still passes some packets, which is more
            all.remove(lastDirect);
        }
        all.removeIf(it -> !it.equals(current) && !mayTry.test(it));
        return next(all, current);
    }

    private @Nullable Endpoint next(List<Endpoint> all, @Nullable Endpoint current) {
        if (relays.isEmpty()) {
            return null;
        }
        if (hasNewRelay()) {
            outdated = false;
            return relays.stream()
                    .filter(it -> !failed.contains(it))
                    .findFirst()
                    .orElse(relays.getFirst());
        }
        Endpoint next = all.isEmpty() ? null : all.get((all.indexOf(current) + 1) % all.size());
        return next == null || next.equals(current) ? null : next;
    }
}
