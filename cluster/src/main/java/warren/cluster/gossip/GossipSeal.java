// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.Identity;
import warren.cluster.node.NodeId;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.PairKeys;
import warren.wireguard.Blake2s;

/// Header and MAC of gossip datagrams: keyed BLAKE2s under the pair's key, over both node ids and
/// the datagram, so that a datagram cannot be reflected or redirected to another node. Confined to
/// the gossip loop. Not final: simulations of thousands of nodes omit MACs.
class GossipSeal {
    private final Identity identity;
    private final Blake2s blake = new Blake2s();
    private List<EpochSecret> secrets;

    GossipSeal(Identity identity, List<? extends EpochSecret> secrets) {
        this.identity = identity;
        this.secrets = List.copyOf(secrets);
    }

    /// Replaces the secrets. The caller must clear each member's cached pair keys
    /// with [MemberEntry#forgetKeys].
    void replace(List<? extends EpochSecret> newSecrets) {
        secrets = List.copyOf(newSecrets);
    }

    /// @param own this node, whose record and incarnation the header names
    /// @param body the bytes after the header
    byte[] seal(MemberEntry to, MemberEntry own, int type, int number, WireWriter body) {
        int tag = tagFor(to);
        int end = GossipLayout.HEADER_LENGTH + body.length();
        WireWriter out = new WireWriter(end + GossipLayout.MAC_LENGTH);
        int sequence = (int) own.record.sequence() & 0xffff;
        new GossipDatagram.Header(
                        GossipLayout.VERSION,
                        type,
                        tag,
                        Secrets.announcedTag(own),
                        sequence,
                        own.incarnation,
                        number)
                .write(out);
        byte[] datagram = out.put(body).put(new byte[GossipLayout.MAC_LENGTH]).toBytes();
        byte[] mac = mac(to, tag, true, datagram);
        if (mac == null) {
            throw new IllegalStateException("no secret for the chosen tag");
        }
        System.arraycopy(mac, 0, datagram, end, mac.length);
        return datagram;
    }

    /// Null if the datagram is authenticated as coming from `from`, else the reason to drop it.
    @Nullable GossipDrop check(MemberEntry from, GossipDatagram.Header header, byte[] datagram) {
        byte[] mac = mac(from, header.under(), false, datagram);
        if (mac == null) {
            return GossipDrop.UNKNOWN_EPOCH;
        }
        int end = datagram.length - GossipLayout.MAC_LENGTH;
        byte[] claimed = Arrays.copyOfRange(datagram, end, datagram.length);
        return MessageDigest.isEqual(claimed, mac) ? null : GossipDrop.BAD_MAC;
    }

    /// The MAC that the datagram must end with; null if this node does not have the secret of
    /// `tag`.
    ///
    /// @param outgoing whether the datagram goes to `peer`, or comes from it
    byte @Nullable [] mac(MemberEntry peer, int tag, boolean outgoing, byte[] datagram) {
        PairKeys keys = keys(peer, tag);
        if (keys == null) {
            return null;
        }
        byte[] ids =
                new WireWriter(2 * NodeId.LENGTH)
                        .put(outgoing ? identity.id() : peer.id)
                        .put(outgoing ? peer.id : identity.id())
                        .toBytes();
        return blake.beginKeyed(GossipLayout.MAC_LENGTH, keys.gossipKey())
                .update(ids)
                .update(datagram, 0, datagram.length - GossipLayout.MAC_LENGTH)
                .finish();
    }

    boolean holds(int tag) {
        for (EpochSecret secret : secrets) {
            if (secret.tag() == tag) {
                return true;
            }
        }
        return false;
    }

    /// The tag of the secret with which to seal a datagram for `to`: the newest secret that we know
    /// both nodes hold, or else our own newest.
    int tagFor(MemberEntry to) {
        if (holds(to.newest())) {
            return to.newest();
        }
        for (EpochSecret secret : secrets) {
            if (to.record.content().epochs().contains(secret.tag())) {
                return secret.tag();
            }
        }
        return secrets.getFirst().tag();
    }

    private @Nullable PairKeys keys(MemberEntry peer, int tag) {
        PairKeys known = peer.link().keys.get(tag);
        if (known != null) {
            return known;
        }
        for (EpochSecret secret : secrets) {
            if (secret.tag() == tag) {
                PairKeys keys = PairKeys.derive(secret, identity, peer.record);
                peer.link().keys.put(tag, keys);
                return keys;
            }
        }
        return null;
    }
}
