// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import warren.agent.machine.tunnel.DesiredPeer;
import warren.agent.machine.tunnel.KeyOwners;
import warren.agent.machine.tunnel.TunnelKeys;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.net.PeerState;
import warren.net.PublicKey;
import warren.paths.Contact;
import warren.paths.NewSession;
import warren.paths.PathSnapshot;
import warren.paths.TunnelHealth;

/// Derives the device's peers from the map. Confined to the reconcile loop.
final class DesiredPeers {
    /// Makes WireGuard try a handshake at once, which shows who owns a disputed key.
    private static final int DISPUTED_KEEPALIVE_SECONDS = 5;

    private final TunnelKeys keys;
    private final KeyOwners owners;

    /// The peers that a new device has taken over with a keepalive, which starts their handshake
    /// when the link comes up at the end of the pass. The next full pass clears it.
    private Set<PublicKey> resuming = Set.of();

    private boolean computed;

    DesiredPeers(TunnelKeys keys, KeyOwners owners) {
        this.keys = keys;
        this.owners = owners;
    }

    /// @param inherited the peers of a device that started in this pass; otherwise empty
    void resume(List<PeerState> inherited) {
        if (inherited.isEmpty() && !computed) {
            return; // the pass that started the device ended before it updated the peers
        }
        computed = false;
        resuming =
                inherited.stream()
                        .filter(it -> it.persistentKeepalive() > 0)
                        .map(PeerState::publicKey)
                        .collect(Collectors.toSet());
    }

    List<DesiredPeer> compute(
            NetworkMap map,
            Function<NodeId, Contact> contacts,
            PublicKey ownKey,
            Instant now,
            long nowNanos) {
        computed = true;
        List<Member> members = map.tunnelPeers();
        keys.retain(members.stream().map(peer -> peer.record().identity()).toList());
        List<DesiredPeer> peers = new ArrayList<>();
        for (Member member : owners.owning(members, ownKey, nowNanos)) {
            PublicKey key = member.record().content().wireguardKey();
            PathSnapshot.Path path = map.paths().paths().get(member.id());
            Contact contact = contacts.apply(member.id());
            PeerState state = contact.state();
            boolean quiet =
                    map.tunnelHealth(member.id()) == TunnelHealth.FILTERED
                            || (state != null && !PeerState.isFresh(state.lastHandshake(), now));
            // A keepalive to a vanished peer would repeat handshakes indefinitely.
            boolean gone = member.state().hasDied() && !contact.hasSession(now);
            int keepalive =
                    (path != null && path.nat() && !gone) || resuming.contains(key)
                            ? Contact.KEEPALIVE_SECONDS
                            : 0;
            peers.add(
                    new DesiredPeer(
                            member.id(),
                            key,
                            keys.with(member.record(), quiet, nowNanos),
                            map.allowedIps(member.record()),
                            path == null ? null : path.switchTo(),
                            path == null ? NewSession.IF_NEEDED : path.newSession(),
                            contact.hadSession(),
                            owners.isUnresolved(key) ? DISPUTED_KEEPALIVE_SECONDS : keepalive));
        }
        return peers;
    }
}
