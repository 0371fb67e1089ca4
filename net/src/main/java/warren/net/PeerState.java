// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that a WireGuard tunnel reports of one peer. Immutable, except that the owner may wipe
/// the preshared key.
///
/// @param presharedKey all zeros if none is set
/// @param endpoint the last known endpoint, configured or learnt; null if unknown
/// @param lastHandshake null if there was none
/// @param rxBytes authenticated datagram bytes received, headers and tags included
/// @param txBytes sent datagram bytes, headers and tags included
/// @param persistentKeepalive seconds; 0 if off
public record PeerState(
        PublicKey publicKey,
        PresharedKey presharedKey,
        @Nullable Endpoint endpoint,
        @Nullable Instant lastHandshake,
        long rxBytes,
        long txBytes,
        int persistentKeepalive,
        List<IpPrefix> allowedIps) {
    /// `Reject-After-Time`, whitepaper section 6.1.
    private static final Duration REJECT_AFTER = Duration.ofMinutes(3);

    public PeerState {
        allowedIps = List.copyOf(allowedIps);
    }

    /// Whether the session from a handshake at that time can still be in use.
    public static boolean isFresh(@Nullable Instant handshake, Instant now) {
        return handshake != null && Duration.between(handshake, now).compareTo(REJECT_AFTER) < 0;
    }
}
