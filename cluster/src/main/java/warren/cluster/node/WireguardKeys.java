// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.PublicKey;

/// The WireGuard keys in a node's record.
///
/// @param next the key that is about to replace `current`; null outside a rotation
public record WireguardKeys(PublicKey current, @Nullable PublicKey next) {
    /// The current key first.
    public List<PublicKey> all() {
        return next == null ? List.of(current) : List.of(current, next);
    }
}
