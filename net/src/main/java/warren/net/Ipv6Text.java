// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The recommended text of an IPv6 address, RFC 5952 section 4: lower case, no leading zeros, the
/// first longest run of two or more zero groups written `::`.
final class Ipv6Text {
    private static final int GROUPS = 8;

    private Ipv6Text() {}

    static String format(long high, long low) {
        int runStart = -1;
        int runLength = 1; // a single zero group is not shortened
        for (int i = 0; i < GROUPS; i++) {
            int length = 0;
            while (i + length < GROUPS && group(high, low, i + length) == 0) {
                length++;
            }
            if (length > runLength) {
                runStart = i;
                runLength = length;
            }
            i += Math.max(0, length - 1);
        }
        StringBuilder text = new StringBuilder(39);
        for (int i = 0; i < GROUPS; i++) {
            if (i == runStart) {
                text.append("::");
                i += runLength - 1;
            } else {
                if (i > 0 && i != runStart + runLength) {
                    text.append(':');
                }
                text.append(Integer.toHexString(group(high, low, i)));
            }
        }
        return text.toString();
    }

    /// Reads an address that consists only of hexadecimal groups, with at most one `::`. Returns
    /// null for any other text, valid or not. The agent reads two addresses per peer every few
    /// seconds, for which the JDK's parser is too slow.
    static @Nullable IpAddress parseGroups(String text) {
        int gap = text.indexOf("::");
        int[] groups = new int[GROUPS];
        int before = readGroups(text, 0, gap < 0 ? text.length() : gap, groups, 0);
        int count =
                gap < 0 || before < 0
                        ? before
                        : readGroups(text, gap + 2, text.length(), groups, before);
        if (count < 0 || (gap < 0) != (count == GROUPS)) {
            return null;
        }
        long high = 0;
        long low = 0;
        for (int i = 0; i < count; i++) {
            int position = i < before ? i : i + GROUPS - count;
            long bits = (long) groups[i] << (48 - 16 * (position & 3));
            high |= position < 4 ? bits : 0;
            low |= position < 4 ? 0 : bits;
        }
        return IpAddress.v6(high, low);
    }

    /// Appends the groups of a part of the text to the `count` that were read before.
    ///
    /// @return the new count; -1 if the part is malformed or has too many groups
    private static int readGroups(String text, int from, int to, int[] groups, int count) {
        if (from == to) {
            return count;
        }
        int next = count;
        int digits = 0;
        for (int i = from; i <= to; i++) {
            char c = i == to ? ':' : text.charAt(i);
            if (c == ':' && digits > 0) {
                next++;
                digits = 0;
            } else if (HexFormat.isHexDigit(c) && digits < 4 && next < GROUPS) {
                groups[next] = groups[next] << 4 | HexFormat.fromHexDigit(c);
                digits++;
            } else {
                return -1;
            }
        }
        return next;
    }

    private static int group(long high, long low, int index) {
        long half = index < 4 ? high : low;
        return (int) (half >>> (48 - 16 * (index & 3))) & 0xffff;
    }
}
