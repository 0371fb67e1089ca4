// SPDX-License-Identifier: Apache-2.0
package warren.agent.tunnel;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.PeerState;
import warren.net.PublicKey;

/// Notices which peers of the tunnel were sent something and did not answer, by comparing what the
/// device counts from one look to the next. Confined to the reconcile loop, [#contacts] apart.
public final class PeerWatch {
    /// WireGuard answers every packet within 10 s (whitepaper, section 6.5). A peer whose tunnel
    /// was started anew does after 15 s, by a handshake of ours.
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(20);

    /// Without a session a handshake is sent, and again after 5 s (section 6.4).
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(6);

    private static final int KEEPALIVE_BYTES = 32;

    /// Keepalives alone are answered by nobody. One follows what was received; where a NAT has to
    /// be kept open they are 25 s apart.
    private static final long KEEPALIVE_SECONDS = 25;

    /// The smallest message that is answered: a handshake initiation.
    private static final int INITIATION_BYTES = 148;

    /// What is known of the exchange with one peer. Immutable.
    ///
    /// @param lastReceived when `rxBytes` was last found changed
    /// @param txBytes what had been sent by then
    /// @param unansweredSince when something was first sent that is unanswered; null where nothing
    /// is
    /// @param trying since when the peer asks for a session and none comes about; null where it
    ///     does not. Its messages arrive here, and the answers do not reach it
    /// @param handshakeEndpoint the peer's endpoint when `lastHandshake` was first seen
    public record Contact(
            long rxBytes,
            long txBytes,
            Instant lastReceived,
            @Nullable Instant unansweredSince,
            @Nullable Instant trying,
            @Nullable Instant lastHandshake,
            @Nullable Endpoint handshakeEndpoint) {

        /// Since when the peer does not answer; null where it does, or still has time to.
        public @Nullable Instant silentSince(Instant now) {
            boolean session = PeerState.isFresh(lastHandshake, now);
            Duration timeout = session ? SESSION_TIMEOUT : HANDSHAKE_TIMEOUT;
            if (unansweredSince != null && !unansweredSince.plus(timeout).isAfter(now)) {
                return unansweredSince;
            }
            return trying != null && !trying.plus(SESSION_TIMEOUT).isAfter(now) ? trying : null;
        }

        public boolean isSilent(Instant now) {
            return silentSince(now) != null;
        }

        /// Whether it has answered lately.
        public boolean isConnected(Instant now) {
            return PeerState.isFresh(lastHandshake, now) && !isSilent(now);
        }

        /// Whether the current session began at this endpoint, which proves both directions.
        /// Roaming proves only that packets arrive from there.
        public boolean isConnectedAt(Endpoint endpoint, Instant now) {
            return isConnected(now) && endpoint.equals(handshakeEndpoint);
        }
    }

    private volatile Map<NodeId, Contact> contacts = Map.of();

    private record Handshake(PublicKey key, Instant at, @Nullable Endpoint endpoint) {}

    private final Map<NodeId, Handshake> handshakes = new HashMap<>();

    /// As of the last look. Called from any thread.
    public Map<NodeId, Contact> contacts() {
        return contacts;
    }

    public void observe(Map<NodeId, PeerState> peers, Instant now) {
        Map<NodeId, Contact> next = new HashMap<>();
        peers.forEach(
                (id, peer) ->
                        next.put(id, next(contacts.get(id), peer, lastHandshake(id, peer), now)));
        handshakes.keySet().retainAll(peers.keySet());
        contacts = Map.copyOf(next);
    }

    /// The device forgets a peer's last handshake when its key changes.
    private @Nullable Handshake lastHandshake(NodeId id, PeerState peer) {
        Handshake earlier = handshakes.get(id);
        Instant at = peer.lastHandshake();
        if (at == null) {
            return earlier == null || earlier.key.equals(peer.publicKey()) ? null : earlier;
        }
        Endpoint current = peer.endpoint() == null ? null : peer.endpoint().withoutSource();
        Endpoint endpoint = earlier != null && earlier.at.equals(at) ? earlier.endpoint : current;
        Handshake last = new Handshake(peer.publicKey(), at, endpoint);
        handshakes.put(id, last);
        return last;
    }

    private static Contact next(
            @Nullable Contact last, PeerState peer, @Nullable Handshake session, Instant now) {
        Instant handshake = session == null ? null : session.at;
        boolean answers = peer.rxBytes() > 0; // or all that was sent is unanswered
        Contact since =
                last != null && peer.rxBytes() == last.rxBytes && peer.txBytes() >= last.txBytes
                        ? last
                        : new Contact(
                                peer.rxBytes(),
                                answers ? peer.txBytes() : 0,
                                now,
                                null,
                                last == null ? null : last.trying,
                                null,
                                null);
        Instant unansweredSince = since.unansweredSince;
        if (unansweredSince == null) {
            long seconds = Duration.between(since.lastReceived, now).toSeconds();
            long keepalives = answers ? 1 + seconds / KEEPALIVE_SECONDS : 0;
            long unanswered = peer.txBytes() - since.txBytes - keepalives * KEEPALIVE_BYTES;
            unansweredSince = unanswered >= INITIATION_BYTES ? now : null;
        }
        Instant trying = since.trying;
        if (PeerState.isFresh(handshake, now)) {
            trying = null;
        } else if (trying == null && last != null && peer.rxBytes() > last.rxBytes) {
            trying = now;
        }
        return new Contact(
                since.rxBytes,
                since.txBytes,
                since.lastReceived,
                unansweredSince,
                trying,
                handshake,
                session == null ? null : session.endpoint);
    }
}
