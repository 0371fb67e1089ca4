// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import org.jspecify.annotations.Nullable;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;

/// Entries of forwarding databases: neighbours of family `AF_BRIDGE`, laid out as in
/// [NeighbourCodec].
final class FdbCodec {
    private FdbCodec() {}

    static PayloadWriter query(int link) {
        return NeighbourCodec.header(RtnetlinkConstants.AF_BRIDGE, 0, 0, 0)
                .u32(RtnetlinkConstants.NDA_IFINDEX, link);
    }

    static PayloadWriter encode(FdbEntry entry) {
        int staticState = Neighbour.State.PERMANENT.number | Neighbour.State.NOARP.number;
        return NeighbourCodec.header(
                        RtnetlinkConstants.AF_BRIDGE,
                        entry.link(),
                        staticState,
                        RtnetlinkConstants.NTF_SELF)
                .bytes(RtnetlinkConstants.NDA_LLADDR, entry.linkAddress().toBytes())
                .bytes(RtnetlinkConstants.NDA_DST, entry.remote().toBytes());
    }

    /// Null for an entry without a remote, for a message of another kind, and for a malformed one;
    /// `in` reports the latter.
    static @Nullable FdbEntry decode(PayloadReader in) {
        int family = in.field8();
        in.skip(3);
        int link = in.field32();
        in.skip(4);
        if (family != RtnetlinkConstants.AF_BRIDGE) {
            return null;
        }
        IpAddress remote = null;
        MacAddress linkAddress = null;
        for (var a = in.attributes(); a.next(); ) {
            switch (a.type()) {
                case RtnetlinkConstants.NDA_DST -> remote = a.address();
                case RtnetlinkConstants.NDA_LLADDR -> linkAddress = LinkCodec.linkAddress(a);
                default -> {}
            }
        }
        return remote == null || linkAddress == null || in.malformed() != null
                ? null
                : new FdbEntry(link, linkAddress, remote);
    }
}
