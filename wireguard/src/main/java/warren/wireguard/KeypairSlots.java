// SPDX-License-Identifier: Apache-2.0
package warren.wireguard;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;

/// The sessions of a peer, kept so that a renewal loses no packets in flight. Sending always uses
/// `current`; receiving accepts all of them.
///
/// | event                            | previous | current | next |
/// |----------------------------------|----------|---------|------|
/// | our handshake answered, no next  | current  | new     | –    |
/// | our handshake answered, with next| next     | new     | –    |
/// | we answered a handshake          | –        | current | new  |
/// | first packet received with next  | current  | next    | –    |
/// | first packet received with rival | rival    | rival   | ours |
///
/// The responder may not send with a new session before it has received with it: until then it
/// cannot know that the initiator has the keys (whitepaper section 6.3).
///
/// The table assumes 5 s between handshakes, and loses packets if they cross or follow each other
/// within a round trip, as they do during key rotation. So two more sessions stay open for
/// receiving, until a packet arrives with another one: `lastReceived` and `superseded`.
///
/// If the peer's initiation arrives before its response, the handshakes have usually crossed. But
/// if the two messages took different paths, the peer may have responded first, and then have
/// forgotten its sessions to try a faster path. In that case we send with the peer's session, the
/// `rival`, as soon as the peer uses it. Our own session waits in `next` for the same proof. We
/// assume that a single path keeps the order, because switching after every crossing would lose
/// packets during key rotation.
///
/// `current` and `lastReceived` are read without a lock; changes are guarded by `this`.
final class KeypairSlots {
    private @Nullable Keypair previous;
    private volatile @Nullable Keypair current;
    private @Nullable Keypair next;

    /// The session of the last packet received. The peer sends with it until it learns of a newer
    /// one.
    private volatile @Nullable Keypair lastReceived;

    /// The session that we sent with before our last handshake was answered. The peer may have
    /// switched to it, even if none of those packets has arrived yet.
    private @Nullable Keypair superseded;

    /// The sessions that the fields above refer to.
    private final List<Keypair> open = new ArrayList<>();

    /// The last session that the peer has initiated since our last initiation.
    private @Nullable Keypair rival;

    private @Nullable Endpoint rivalSource;

    @Nullable Keypair current() {
        return current;
    }

    synchronized void sentInitiation() {
        rival = null;
    }

    /// Whether a handshake of the peer has begun and finished since our last initiation.
    synchronized boolean isOvertaken() {
        return rival != null && rival == current;
    }

    synchronized void addInitiated(Keypair keypair, Endpoint source) {
        if (source.equals(rivalSource)) {
            rival = null;
        }
        open.add(keypair);
        superseded = current;
        previous = next == null ? current : next;
        current = keypair;
        next = null;
        closeUnused();
    }

    synchronized void addResponded(Keypair keypair, Endpoint source) {
        open.add(keypair);
        previous = null;
        next = keypair;
        rival = keypair;
        rivalSource = source;
        closeUnused();
    }

    /// Notes that a packet was received with `keypair`.
    ///
    /// @return whether that completed a handshake that the peer had initiated
    boolean confirm(Keypair keypair) {
        return lastReceived != keypair && recordReceived(keypair);
    }

    private synchronized boolean recordReceived(Keypair keypair) {
        if (!open.contains(keypair)) {
            return false; // closed meanwhile
        }
        lastReceived = keypair;
        superseded = null;
        boolean confirmed = next == keypair;
        if (confirmed) {
            previous = current;
            current = keypair;
            next = null;
        } else if (keypair == rival && keypair == previous) {
            rival = null;
            superseded = current;
            next = current;
            current = keypair;
        }
        closeUnused();
        return confirmed && !keypair.isInitiator();
    }

    /// Stops sending with any session, but still receives packets in flight.
    synchronized void endSending() {
        open.forEach(Keypair::endSending);
    }

    synchronized void clear() {
        previous = null;
        current = null;
        next = null;
        lastReceived = null;
        superseded = null;
        rival = null;
        closeUnused();
    }

    private void closeUnused() {
        for (int i = open.size() - 1; i >= 0; i--) {
            Keypair it = open.get(i);
            if (it != previous
                    && it != current
                    && it != next
                    && it != lastReceived
                    && it != superseded) {
                open.remove(i).close();
            }
        }
    }
}
