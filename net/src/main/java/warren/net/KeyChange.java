// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// New static keys for a tunnel and its peers, to be applied without interrupting sessions.
///
/// @param privateKey the tunnel's new key, or null to keep it
/// @param peers each peer's new public key, by its current one. Equal keys only repeat the
///     handshake
public record KeyChange(@Nullable PrivateKey privateKey, Map<PublicKey, PublicKey> peers) {
    public KeyChange {
        peers = Map.copyOf(peers);
    }
}
