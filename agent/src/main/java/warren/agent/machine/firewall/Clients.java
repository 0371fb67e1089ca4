// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// The addresses that one name in access rules stands for. Many rules share this object, so
/// comparing or printing it does not visit the addresses. Immutable.
public final class Clients {
    private final String key;
    private final List<IpAddress> addresses;
    private final String digest;

    /// @param name any text that differs for each group of clients, and that stays the same while
    ///     the addresses change
    /// @param addresses IPv4 addresses
    public Clients(String name, List<IpAddress> addresses) {
        this.key = NameHash.of(name, 8);
        this.addresses = List.copyOf(addresses);
        ByteBuffer all = ByteBuffer.allocate(Integer.BYTES * addresses.size());
        addresses.forEach(it -> all.putInt((int) it.low()));
        this.digest = key + HexFormat.of().formatHex(NameHash.sha256(all.array()), 0, 16);
    }

    /// Identifies the name, in 16 hexadecimal digits.
    public String key() {
        return key;
    }

    public List<IpAddress> addresses() {
        return addresses;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Clients it && it.digest.equals(digest);
    }

    @Override
    public int hashCode() {
        return digest.hashCode();
    }

    @Override
    public String toString() {
        return digest;
    }
}
