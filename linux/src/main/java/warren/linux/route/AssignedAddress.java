// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// An address on a link. Immutable.
///
/// @param link index
/// @param address the host's own
/// @param prefixLength of the network that the address belongs to
/// @param remote the remote address on a point-to-point link; null if there is none
/// @param scope null lets the kernel choose: universe
/// @param flags only the kernel sets `TENTATIVE`, `DADFAILED`, `SECONDARY` and `PERMANENT`
public record AssignedAddress(
        int link,
        IpAddress address,
        int prefixLength,
        @Nullable IpAddress remote,
        @Nullable Scope scope,
        Set<Flag> flags) {
    public AssignedAddress {
        flags = Set.copyOf(flags);
        if (link <= 0 || prefixLength < 0 || prefixLength > address.bits()) {
            throw new IllegalArgumentException(
                    "address " + address + "/" + prefixLength + " on link " + link);
        }
    }

    /// An address that is usable at once and adds no route: `nodad noprefixroute`.
    public static AssignedAddress bare(int link, IpAddress address, int prefixLength) {
        return new AssignedAddress(
                link, address, prefixLength, null, null, Set.of(Flag.NODAD, Flag.NOPREFIXROUTE));
    }

    /// `10.100.0.1/26`, like `ip`.
    public String cidr() {
        return address + "/" + prefixLength;
    }

    /// Bits of `IFA_FLAGS`, `include/uapi/linux/if_addr.h`.
    public enum Flag {
        SECONDARY(0x01),
        NODAD(0x02),
        OPTIMISTIC(0x04),
        DADFAILED(0x08),
        HOMEADDRESS(0x10),
        DEPRECATED(0x20),
        TENTATIVE(0x40),
        PERMANENT(0x80),
        MANAGETEMPADDR(0x100),
        NOPREFIXROUTE(0x200),
        MCAUTOJOIN(0x400),
        STABLE_PRIVACY(0x800);

        final int bit;

        Flag(int bit) {
            this.bit = bit;
        }
    }
}
