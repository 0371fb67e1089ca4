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
        int sourceLength = in.field8();
        in.skip(1);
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
        IpAddress source = any;
        String inputLink = null;
        int mark = 0;
        int markMask = 0;
        int minPrefixLength = 0;
        for (var a = in.attributes(); a.next(); ) {
            switch (a.type()) {
                case RtnetlinkConstants.FRA_TABLE -> table = a.u32();
                case RtnetlinkConstants.FRA_PRIORITY -> priority = a.u32();
                case RtnetlinkConstants.FRA_PROTOCOL -> protocol = a.u8();
                case RtnetlinkConstants.FRA_DST -> address = Inet.address(a, family);
                case RtnetlinkConstants.FRA_SRC -> source = Inet.address(a, family);
                case RtnetlinkConstants.FRA_IIFNAME -> inputLink = a.string();
                case RtnetlinkConstants.FRA_FWMARK -> mark = a.u32();
                case RtnetlinkConstants.FRA_FWMASK -> markMask = a.u32();
                case RtnetlinkConstants.FRA_SUPPRESS_PREFIXLEN -> minPrefixLength = a.u32() + 1;
                default -> {}
            }
        }
        IpPrefix destination = inverted ? new IpPrefix(any, 0) : Inet.prefix(in, address, length);
        IpPrefix from = sourceLength == 0 ? null : Inet.prefix(in, source, sourceLength);
        var selectors =
                inverted
                        ? RuleEntry.Selectors.NONE
                        : new RuleEntry.Selectors(from, inputLink, mark, markMask);
        return destination == null || in.malformed() != null
                ? null
                : new RuleEntry(
                        new Rule(family, priority, action, table),
                        destination,
                        selectors,
                        minPrefixLength,
                        protocol);
    }

    static PayloadWriter encode(RuleEntry entry) {
        Rule rule = entry.rule();
        RuleEntry.Selectors selectors = entry.selectors();
        IpPrefix source = selectors.source();
        PayloadWriter out =
                new PayloadWriter()
                        .field8(rule.family().number)
                        .field8(entry.destination().length())
                        .field8(source == null ? 0 : source.length())
                        .field8(0)
                        .field16(0)
                        .field8(0)
                        .field8(rule.action().number)
                        .field32(0)
                        .bytes(RtnetlinkConstants.FRA_DST, entry.destination().address().toBytes())
                        .u32(RtnetlinkConstants.FRA_PRIORITY, rule.priority())
                        .u32(RtnetlinkConstants.FRA_TABLE, rule.table())
                        .u32(RtnetlinkConstants.FRA_FWMARK, selectors.mark())
                        .u32(RtnetlinkConstants.FRA_FWMASK, selectors.markMask())
                        .u32(RtnetlinkConstants.FRA_SUPPRESS_PREFIXLEN, entry.minPrefixLength() - 1)
                        .u8(RtnetlinkConstants.FRA_PROTOCOL, entry.protocol());
        if (source != null) {
            out = out.bytes(RtnetlinkConstants.FRA_SRC, source.address().toBytes());
        }
        String inputLink = selectors.inputLink();
        return inputLink == null ? out : out.string(RtnetlinkConstants.FRA_IIFNAME, inputLink);
    }
}
