// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren device add`.
///
/// @param network a named network or an isolated subnet; null for the default network
/// @param publicKey the device's own, in base64; null to generate a key pair
/// @param endpoint `HOST[:PORT]` at which the device reaches this node; null lets the agent choose
/// @param noDns whether the device keeps its own DNS servers
/// @param ttlSeconds how long the device has access; null until it is removed
public record DeviceRequest(
        String name,
        @Nullable String network,
        @Nullable String publicKey,
        @Nullable String endpoint,
        boolean noDns,
        @Nullable Long ttlSeconds)
        implements Message {}
