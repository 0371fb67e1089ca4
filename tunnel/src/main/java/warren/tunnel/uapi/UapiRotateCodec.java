// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.net.KeyChange;
import warren.net.PrivateKey;
import warren.net.PublicKey;

/// The `rotate=1` request, Warren's extension of the UAPI for a [KeyChange].
///
///     rotate=1
///     private_key=<64 hex digits>       optional
///     public_key=<64 hex digits>        a pair of lines per peer
///     new_public_key=<64 hex digits>
///     <blank>
///
/// An invalid request changes nothing and closes the connection.
final class UapiRotateCodec {
    private UapiRotateCodec() {}

    static void write(KeyChange change, UapiOutput out) {
        out.text("rotate=1\n");
        if (change.privateKey() != null) {
            out.key32(UapiKey.PRIVATE_KEY, change.privateKey().toBytes());
        }
        change.peers()
                .forEach(
                        (from, to) -> {
                            out.key32(UapiKey.PUBLIC_KEY, from.toBytes());
                            out.key32(UapiKey.NEW_PUBLIC_KEY, to.toBytes());
                        });
        out.end();
    }

    /// Reads the lines after `rotate=1`.
    static UapiRequest read(UapiInput input) throws IOException {
        long end = input.consumed() + UapiLimits.REQUEST_BYTES;
        UapiInput.Kind kind = input.next();
        byte[] secret = key(input, kind, UapiKey.PRIVATE_KEY);
        try {
            Map<PublicKey, PublicKey> peers = new HashMap<>();
            for (kind = secret == null ? kind : input.next();
                    kind != UapiInput.Kind.BLANK;
                    kind = input.next()) {
                byte[] from = key(input, kind, UapiKey.PUBLIC_KEY);
                byte[] to = from == null ? null : key(input, input.next(), UapiKey.NEW_PUBLIC_KEY);
                if (from == null || to == null || input.consumed() > end) {
                    return new UapiRequest.Refused(Errno.EINVAL, true);
                }
                peers.put(new PublicKey(from), new PublicKey(to));
            }
            return new UapiRequest.Rotate(
                    new KeyChange(secret == null ? null : new PrivateKey(secret), peers));
        } finally {
            if (secret != null) {
                Arrays.fill(secret, (byte) 0);
            }
        }
    }

    private static byte @Nullable [] key(UapiInput input, UapiInput.Kind kind, UapiKey name) {
        return kind == UapiInput.Kind.LINE && input.isPair() && input.key() == name
                ? input.key32()
                : null;
    }
}
