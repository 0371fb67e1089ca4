// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import org.jspecify.annotations.Nullable;
import warren.linux.netlink.PayloadReader;
import warren.linux.netlink.PayloadWriter;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Rules as `struct fib_rule_hdr` and `FRA_*` attributes.
///
/// ```
///  |  family       |  dst_len      |  src_len      |  tos          |
///  |  table        |  res1         |  res2         |  action       |
///  |                          flags (FIB_RULE_*)                   |
/// ```
final class RuleCodec {
    private RuleCodec() {}

    static PayloadWriter query(Family family) {
        return new PayloadWriter().field8(family.number).field8(0).field16(0).field32(0).field32(0);
    }

    /// Null for a message of another kind, and for a malformed one; `in` reports the latter.
    static @Nullable Rule decode(PayloadReader in) {
        RuleEntry entry = decodeEntry(in);
        return entry == null ? null : entry.rule();
    }

    static @Nullable RuleEntry decodeEntry(PayloadReader in) {
        var family = Inet.family(in.field8());
        int length = in.field8();
        in.skip(2);
        int table = in.field8();
        in.skip(2);
        var action = Rule.Action.of(in.field8());
        boolean inverted = (in.field32() & RtnetlinkConstants.FIB_RULE_INVERT) != 0;
        if (family == null || in.malformed() != null) {
            return null;
        }
        int priority = 0;
        int protocol = 0;
        IpAddress any = family == Family.INET ? IpAddress.v4(0) : IpAddress.v6(0, 0);
        IpAddress address = any;
        for (var a = in.attributes(); a.next(); ) {
            switch (a.type()) {
                case RtnetlinkConstants.FRA_TABLE -> table = a.u32();
                case RtnetlinkConstants.FRA_PRIORITY -> priority = a.u32();
                case RtnetlinkConstants.FRA_PROTOCOL -> protocol = a.u8();
                case RtnetlinkConstants.FRA_DST -> address = Inet.address(a, family);
                default -> {}
            }
        }
        IpPrefix destination = inverted ? new IpPrefix(any, 0) : Inet.prefix(in, address, length);
        return destination == null || in.malformed() != null
                ? null
                : new RuleEntry(new Rule(family, priority, action, table), destination, protocol);
    }

    static PayloadWriter encode(RuleEntry entry) {
        Rule rule = entry.rule();
        return new PayloadWriter()
                .field8(rule.family().number)
                .field8(entry.destination().length())
                .field16(0)
                .field16(0)
                .field8(0)
                .field8(rule.action().number)
                .field32(0)
                .bytes(RtnetlinkConstants.FRA_DST, entry.destination().address().toBytes())
                .u32(RtnetlinkConstants.FRA_PRIORITY, rule.priority())
                .u32(RtnetlinkConstants.FRA_TABLE, rule.table())
                .u8(RtnetlinkConstants.FRA_PROTOCOL, entry.protocol());
    }
}
