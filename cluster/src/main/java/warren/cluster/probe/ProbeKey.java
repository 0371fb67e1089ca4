// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.MessageDigest;
import java.util.Arrays;
import javax.security.auth.Destroyable;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.WireReader;
import warren.net.PrivateKey;
import warren.net.PublicKey;
import warren.wireguard.Blake2s;
import warren.wireguard.X25519;

/// Authenticates the probes between two nodes. Only these two can derive it:
///
/// ```
/// key    = BLAKE2s("warren probe 1" | X25519(WireGuard keys of both))
/// tag(x) = the first 8 bytes of keyed BLAKE2s(key, WireGuard key of x)
/// ```
///
/// Each probe contains its sender's tag, so a node never accepts its own probes when they are
/// reflected.
public final class ProbeKey implements Destroyable {
    private static final byte[] LABEL = "warren probe 1".getBytes(US_ASCII);
    private static final int TAG_LENGTH = 8;
    private static final int MAC_LENGTH = 16;

    private final byte[] key;
    private final long ownTag;
    private final long peerTag;

    private ProbeKey(byte[] key, PublicKey own, PublicKey peer) {
        this.key = key;
        this.ownTag = tag(own);
        this.peerTag = tag(peer);
    }

    /// Derives the key shared with `peer`, which takes a tenth of a millisecond. Returns null for a
    /// public key of small order, with which anyone could derive the result.
    public static @Nullable ProbeKey derive(PrivateKey secret, PublicKey own, PublicKey peer) {
        byte[] mine = secret.toBytes();
        byte[] shared = new byte[X25519.LENGTH];
        try {
            if (!new X25519().agree(mine, peer.toBytes(), shared)) {
                return null;
            }
            Blake2s hash = new Blake2s().begin(Blake2s.HASH_LENGTH).update(LABEL).update(shared);
            byte[] key = hash.finish();
            hash.wipe();
            return new ProbeKey(key, own, peer);
        } finally {
            Arrays.fill(mine, (byte) 0);
            Arrays.fill(shared, (byte) 0);
        }
    }

    private long tag(PublicKey of) {
        return new WireReader(hash(TAG_LENGTH, of.toBytes())).u64();
    }

    long ownTag() {
        return ownTag;
    }

    public long peerTag() {
        return peerTag;
    }

    byte[] mac(byte[] message) {
        return hash(MAC_LENGTH, message);
    }

    /// Compares in constant time.
    boolean hasMac(byte[] message, byte[] mac) {
        return MessageDigest.isEqual(mac(message), mac);
    }

    private byte[] hash(int length, byte[] message) {
        Blake2s hash = new Blake2s().beginKeyed(length, key).update(message);
        byte[] result = hash.finish();
        hash.wipe();
        return result;
    }

    @Override
    public void destroy() {
        Arrays.fill(key, (byte) 0);
    }

    @Override
    public String toString() {
        return "ProbeKey(redacted)";
    }
}
