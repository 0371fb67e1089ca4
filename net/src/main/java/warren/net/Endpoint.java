// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A peer's address and port on the underlay. Immutable.
///
/// The local half is the sticky source of the kernel's WireGuard: replies leave from the address at
/// which the peer's last authenticated datagram arrived, and for a link-local peer also from that
/// interface.
///
/// @param address the peer's address, IPv4-mapped addresses unmapped
/// @param port the peer's UDP port, 1 to 65535
/// @param scopeId the interface index of a link-local IPv6 `address`; 0 otherwise
/// @param source the local address to send from; null leaves the choice to routing
/// @param sourceInterface the interface index `source` was seen on; 0 if `source` is null
public record Endpoint(
        IpAddress address, int port, int scopeId, @Nullable IpAddress source, int sourceInterface) {
    public Endpoint {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port " + port + " is not within 1..65535");
        }
    }

    // Written out because the agent runs without C2, where a record's generated methods are slow.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint it
                && port == it.port
                && address.equals(it.address)
                && scopeId == it.scopeId
                && Objects.equals(source, it.source)
                && sourceInterface == it.sourceInterface;
    }

    @Override
    public int hashCode() {
        return 31 * address.hashCode() + port;
    }

    /// An endpoint without a source address: routing chooses it.
    public static Endpoint of(IpAddress address, int port) {
        return new Endpoint(address, port, 0, null, 0);
    }

    /// The same remote without a sticky source, for use after a local address was removed.
    public Endpoint withoutSource() {
        return source == null ? this : new Endpoint(address, port, scopeId, null, 0);
    }

    /// `192.0.2.1:51820` or `[2001:db8::1]:51820`, with `%INDEX` for a scope, like `wg show`.
    @Override
    public String toString() {
        if (address.isV4()) {
            return address + ":" + port;
        }
        return "[" + address + (scopeId == 0 ? "" : "%" + scopeId) + "]:" + port;
    }
}
