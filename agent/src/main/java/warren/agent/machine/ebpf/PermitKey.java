// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// A part of the traffic that an access rule admits, as a prefix of the program's `struct permit`.
/// Addresses are the 32 bits of an IPv4 address, and also stand for its IPv6 address.
///
/// @param client [#ANYONE], or the address of an admitted client
/// @param service an IP protocol number in the upper 16 bits, and the server's port in the lower 16
/// @param length how many leading bits of `service` must match; 0 for all traffic
public record PermitKey(int server, int client, int service, int length) {
    public static final int ANYONE = 0;

    public static PermitKey allTraffic(int server, int client) {
        return new PermitKey(server, client, 0, 0);
    }

    /// The fewest permits that cover exactly the ports from `first` to `last`.
    public static List<PermitKey> ports(int server, int client, int protocol, int first, int last) {
        List<PermitKey> permits = new ArrayList<>();
        for (int port = first; port <= last; ) {
            int size = Integer.lowestOneBit(port | Integer.highestOneBit(last - port + 1));
            int length = Integer.SIZE - Integer.numberOfTrailingZeros(size);
            permits.add(new PermitKey(server, client, protocol << 16 | port, length));
            port += size;
        }
        return permits;
    }

    public PermitKey withClient(int other) {
        return new PermitKey(server, other, service, length);
    }

    byte[] encode() {
        return FastPath.littleEndian(16)
                .putInt(2 * Integer.SIZE + length)
                .order(ByteOrder.BIG_ENDIAN)
                .putInt(server)
                .putInt(client)
                .putInt(service)
                .array();
    }
}
