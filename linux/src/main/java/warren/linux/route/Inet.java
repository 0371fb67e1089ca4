// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import org.jspecify.annotations.Nullable;
import warren.linux.netlink.AttributeReader;
import warren.linux.netlink.Malformed;
import warren.linux.netlink.PayloadReader;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Addresses and prefixes in rtnetlink messages: the header has the length of the prefix, an
/// attribute the address.
final class Inet {
    private Inet() {}

    /// Null for a family that is neither IPv4 nor IPv6.
    static @Nullable Family family(int number) {
        for (Family family : Family.values()) {
            if (family.number == number) {
                return family;
            }
        }
        return null;
    }

    /// The attribute as an address of `family`; an error if the length is wrong.
    static @Nullable IpAddress address(AttributeReader a, Family family) {
        var address = a.address();
        if (address != null && Family.of(address) != family) {
            a.fail(Malformed.VALUE_LENGTH);
            return null;
        }
        return address;
    }

    /// Null if there is no address or the prefix is too long for it; `in` then reports an error.
    static @Nullable IpPrefix prefix(PayloadReader in, @Nullable IpAddress address, int length) {
        if (address == null || length > address.bits()) {
            markMalformed(in);
            return null;
        }
        return new IpPrefix(address, length);
    }

    static void markMalformed(PayloadReader in) {
        in.fail(Malformed.VALUE);
    }
}
