// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import warren.cluster.node.Identity;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.PairKeys;
import warren.net.PresharedKey;

/// The preshared keys between this node and each peer, derived once for each secret in use.
/// Confined to the reconcile loop.
///
/// A pair uses the newest secret that both hold. Sessions survive a change of the preshared key, so
/// the two ends need not switch at once; a handshake in between is retried. If both were offline,
/// though, the peer's record may be outdated. So while a peer is silent and does not announce this
/// node's newest secret, that secret is tried in alternate 15 s periods. A secret older than the
/// one the peer announces is never tried, because it would be weaker.
public final class TunnelKeys {
    static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(15);

    private record Key(IdentityKey other, int tag) {}

    private final Identity identity;
    private final Supplier<List<? extends EpochSecret>> held;
    private final Map<Key, PresharedKey> keys = new HashMap<>();

    /// @param held the valid secrets, newest first
    public TunnelKeys(Identity identity, Supplier<List<? extends EpochSecret>> held) {
        this.identity = identity;
        this.held = held;
    }

    /// @param quiet whether no session with the peer works, and no handshake succeeds
    public PresharedKey with(NodeRecord peer, boolean quiet, long nowNanos) {
        List<? extends EpochSecret> secrets = held.get();
        EpochSecret newest = secrets.getFirst();
        EpochSecret common = newest;
        for (EpochSecret secret : secrets.reversed()) {
            if (peer.content().epochs().contains(secret.tag())) {
                common = secret;
            }
        }
        boolean turn = quiet && Math.floorMod(nowNanos / TURN_NANOS, 2) == 1;
        EpochSecret chosen = turn ? newest : common;
        return keys.computeIfAbsent(
                new Key(peer.identity(), chosen.tag()), _ -> derive(peer, chosen));
    }

    private PresharedKey derive(NodeRecord other, EpochSecret secret) {
        PairKeys pair = PairKeys.derive(secret, identity, other);
        try {
            return pair.presharedKey();
        } finally {
            pair.destroy();
        }
    }

    /// Wipes the keys for all other peers, and those of secrets no longer held.
    public void retain(Collection<IdentityKey> peers) {
        Set<IdentityKey> wanted = new HashSet<>(peers);
        List<Integer> tags = held.get().stream().map(EpochSecret::tag).toList();
        for (Key each : List.copyOf(keys.keySet())) {
            if (!wanted.contains(each.other) || !tags.contains(each.tag)) {
                Objects.requireNonNull(keys.remove(each)).destroy();
            }
        }
    }
}
