// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/// What the extensions of iptables do. Both of its backends use them. The structures are those of
/// `include/uapi/linux/netfilter/xt_*.h`.
public final class Xtables {
    /// The targets that never drop a packet.
    private static final Set<String> PASSING =
            Set.of(
                    ("AUDIT CHECKSUM CLASSIFY CONNMARK CONNSECMARK CT DNAT DSCP ECN HL HMARK IDLETIMER"
                                    + " LOG MARK MASQUERADE NETMAP NFLOG NOTRACK RATEEST REDIRECT SECMARK"
                                    + " SET SNAT TCPMSS TCPOPTSTRIP TEE TOS TRACE TTL")
                            .split(" "));

    /// The matches that test a [Field#CONNECTION].
    private static final Set<String> OF_CONNECTION =
            Set.of(
                    "addrtype connmark conntrack devgroup mac mark physdev pkttype rpfilter set state"
                            .split(" "));

    private static final int MULTIPORT_PORTS = 15;
    private static final int XT_ADDRTYPE_LOCAL = 4;
    private static final int XT_ADDRTYPE_INVERT_DEST = 2;

    private Xtables() {}

    /// @param target an extension, such as `REJECT`
    public static Verdict verdict(String target) {
        return PASSING.contains(target) ? Verdict.CONTINUE : Verdict.DROP;
    }

    /// The condition of a match whose options are not understood.
    public static Match unknown(String match) {
        return Match.unknown(OF_CONNECTION.contains(match) ? Field.CONNECTION : Field.OTHER);
    }

    static List<Match> matches(String name, int revision, byte[] options, boolean ipv6) {
        ByteBuffer info = ByteBuffer.wrap(options).order(ByteOrder.nativeOrder());
        return switch (name + "/" + revision) {
            case "comment/0" -> List.of();
            case String it when it.equals("udp/0") && options.length >= 9 ->
                    List.of(
                            ports(Field.SOURCE_PORT, info, 0),
                            ports(Field.DESTINATION_PORT, info, 1));
            case String it when it.equals("multiport/1") && options.length >= 48 ->
                    List.of(multiport(info));
            case String it when it.equals("iprange/1") && options.length >= 65 ->
                    addressRanges(options, ipv6);
            case String it when it.equals("addrtype/1") && options.length >= 8 ->
                    List.of(addressType(info));
            default -> List.of(unknown(name));
        };
    }

    /// `struct xt_udp`: two ranges of ports, and a flag that inverts each.
    private static Match ports(Field field, ByteBuffer info, int index) {
        Range range = Range.of(info.getChar(4 * index), info.getChar(4 * index + 2));
        return Match.of(field, range, (info.get(8) >> index & 1) != 0);
    }

    /// `struct xt_multiport_v1`: the direction, a count, the ports, a flag for each port that
    /// starts a range, and a flag that inverts the match.
    private static Match multiport(ByteBuffer info) {
        int direction = info.get(0);
        if (direction != 0 && direction != 1) {
            return Match.unknown(Field.OTHER);
        }
        List<Range> ports = new ArrayList<>();
        int count = Math.min(info.get(1), MULTIPORT_PORTS);
        for (int i = 0; i < count; i++) {
            int first = info.getChar(2 + 2 * i);
            if (info.get(32 + i) != 0) {
                i++;
            }
            ports.add(Range.of(first, info.getChar(2 + 2 * i)));
        }
        Field field = direction == 0 ? Field.SOURCE_PORT : Field.DESTINATION_PORT;
        return new Match(field, ports, info.get(47) != 0);
    }

    /// `struct xt_iprange_mtinfo`: two ranges of addresses, and flags that enable and invert each.
    private static List<Match> addressRanges(byte[] info, boolean ipv6) {
        List<Field> fields =
                ipv6
                        ? List.of(Field.IPV6_SOURCE, Field.IPV6_DESTINATION)
                        : List.of(Field.IPV4_SOURCE, Field.IPV4_DESTINATION);
        List<Match> matches = new ArrayList<>();
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            byte[] first = Arrays.copyOfRange(info, 32 * i, 32 * i + field.bytes);
            byte[] last = Arrays.copyOfRange(info, 32 * i + 16, 32 * i + 16 + field.bytes);
            if ((info[64] >> i & 1) != 0) {
                matches.add(Match.of(field, Range.of(first, last), (info[64] >> i & 16) != 0));
            }
        }
        return matches;
    }

    /// `struct xt_addrtype_info_v1`: the types of the source and the destination, and flags.
    private static Match addressType(ByteBuffer info) {
        int flags = info.getInt(4);
        return info.getChar(0) == 0
                        && info.getChar(2) == XT_ADDRTYPE_LOCAL
                        && (flags & ~XT_ADDRTYPE_INVERT_DEST) == 0
                ? Match.of(Field.LOCAL_DESTINATION, Range.of(1), flags != 0)
                : Match.unknown(Field.CONNECTION);
    }
}
