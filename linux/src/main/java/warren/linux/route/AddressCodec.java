// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import java.util.EnumSet;
import org.jspecify.annotations.Nullable;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;

/// Addresses as `struct ifaddrmsg` and `IFA_*` attributes.
///
/// ```
///  |  ifa_family   | ifa_prefixlen |  ifa_flags    |  ifa_scope    |
///  |                          ifa_index (u32)                      |
/// ```
///
/// `IFA_LOCAL` is the host's own address and `IFA_ADDRESS` that of the remote end. Without a remote
/// end, both are the same in IPv4, and IPv6 has only `IFA_ADDRESS`.
final class AddressCodec {
    private AddressCodec() {}

    static PayloadWriter query() {
        return header(0, 0, 0, 0, 0);
    }

    static PayloadWriter encode(AssignedAddress address) {
        int flags = 0;
        for (var flag : address.flags()) {
            flags |= flag.bit;
        }
        int scope = address.scope() == null ? 0 : address.scope().number();
        byte[] local = address.address().toBytes();
        byte[] far = address.remote() == null ? local : address.remote().toBytes();
        int family = Family.of(address.address()).number;
        return header(family, address.prefixLength(), flags, scope, address.link())
                .bytes(RtnetlinkConstants.IFA_LOCAL, local)
                .bytes(RtnetlinkConstants.IFA_ADDRESS, far)
                .u32(RtnetlinkConstants.IFA_FLAGS, flags);
    }

    private static PayloadWriter header(
            int family, int prefixLength, int flags, int scope, int link) {
        return new PayloadWriter()
                .field8(family)
                .field8(prefixLength)
                .field8(flags)
                .field8(scope)
                .field32(link);
    }

    /// Null for a message of another kind, and for a malformed one; `in` reports the latter.
    static @Nullable AssignedAddress decode(PayloadReader in) {
        var family = Inet.family(in.field8());
        int prefixLength = in.field8();
        int flags = in.field8();
        int scope = in.field8();
        int link = in.field32();
        if (family == null || in.malformed() != null) {
            return null;
        }
        IpAddress local = null;
        IpAddress far = null;
        for (var a = in.attributes(); a.next(); ) {
            switch (a.type()) {
                case RtnetlinkConstants.IFA_LOCAL -> local = Inet.address(a, family);
                case RtnetlinkConstants.IFA_ADDRESS -> far = Inet.address(a, family);
                case RtnetlinkConstants.IFA_FLAGS -> flags = a.u32();
                default -> {}
            }
        }
        var own = local == null ? far : local;
        if (own == null || prefixLength > own.bits() || link <= 0) {
            Inet.markMalformed(in);
            return null;
        }
        var remote = far == null || far.equals(own) ? null : far;
        return new AssignedAddress(link, own, prefixLength, remote, new Scope(scope), flags(flags));
    }

    private static EnumSet<AssignedAddress.Flag> flags(int bits) {
        var flags = EnumSet.noneOf(AssignedAddress.Flag.class);
        for (var flag : AssignedAddress.Flag.values()) {
            if ((bits & flag.bit) != 0) {
                flags.add(flag);
            }
        }
        return flags;
    }
}
