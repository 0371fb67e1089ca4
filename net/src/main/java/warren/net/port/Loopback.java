// SPDX-License-Identifier: Apache-2.0
package warren.net.port;

import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// The loopback endpoints at which a node's tunnel and relay see the other end of a WebSocket
/// connection. They are derived from 22 bits of a number, so they survive restarts.
public final class Loopback {
    /// The UDP port of all these endpoints. It is privileged, so that no unprivileged user can bind
    /// it, and below the range in which RPC services pick random ports.
    public static final int PORT = 293;

    /// What an endpoint leads to. Each has one of the last three /10 prefixes of 127.0.0.0/8.
    public enum Role {
        /// The tunnel of an entry point.
        TUNNEL(0x7f400000),
        /// The relay of an entry point.
        RELAY(0x7f800000),
        /// On an entry point, one of its clients.
        CLIENT(0x7fc00000);

        private final int base;

        Role(int base) {
            this.base = base;
        }

        public Endpoint endpoint(long number) {
            return Endpoint.of(IpAddress.v4(address(number)), PORT);
        }

        /// The modulus leaves out the broadcast address.
        public int address(long number) {
            return base | Math.floorMod(number, HOST_MASK);
        }
    }

    private static final int HOST_MASK = (1 << 22) - 1;

    private Loopback() {}

    /// Returns the role of an endpoint, or null if it is not a WebSocket loopback endpoint.
    public static @Nullable Role role(@Nullable Endpoint at) {
        if (at != null && at.port() == PORT && at.address().isV4()) {
            for (Role role : Role.values()) {
                if (((int) at.address().low() & ~HOST_MASK) == role.base) {
                    return role;
                }
            }
        }
        return null;
    }

    /// The relay of the entry point whose tunnel is at this endpoint.
    public static Endpoint relayOf(Endpoint tunnel) {
        return Role.RELAY.endpoint(tunnel.address().low() & HOST_MASK);
    }
}
