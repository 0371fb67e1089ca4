// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import warren.net.IpAddress;
import warren.net.IpPrefix;

/// An address family, with its number from `include/linux/socket.h`.
public enum Family {
    INET(2, 32),
    INET6(10, 128);

    final int number;
    final int bits;

    Family(int number, int bits) {
        this.number = number;
        this.bits = bits;
    }

    /// The value of `AF_INET` or `AF_INET6`.
    public int number() {
        return number;
    }

    public static Family of(IpAddress address) {
        return address.isV4() ? INET : INET6;
    }

    public static Family of(IpPrefix prefix) {
        return of(prefix.address());
    }
}
