// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// An entry of `warren device list`. It contains nothing secret. A device on several networks has
/// an entry for each.
///
/// @param network `warren`, a named network, or the subnet of another isolated network
/// @param endpoint where its last packet came from; null if none has arrived
/// @param lastHandshakeSeconds the age of the newest handshake; null if there was none
/// @param rxBytes bytes received from it, as `wg show` counts them
/// @param txBytes bytes sent to it, likewise
/// @param expires in RFC 3339 format, UTC; null if it does not expire
/// @param reach its only destinations; null if it is not limited
public record DeviceStatus(
        String name,
        String address,
        String network,
        String publicKey,
        @Nullable String endpoint,
        @Nullable Long lastHandshakeSeconds,
        long rxBytes,
        long txBytes,
        @Nullable String expires,
        @Nullable String reach)
        implements Message {}
