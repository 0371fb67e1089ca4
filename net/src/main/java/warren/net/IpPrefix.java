// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A range of addresses in CIDR form. Immutable; host bits are always zero.
///
/// @param address the first address of the range
/// @param length how many leading bits are fixed: 0 to 32, or 0 to 128
public record IpPrefix(IpAddress address, int length) implements Comparable<IpPrefix> {
    public IpPrefix {
        if (length < 0 || length > address.bits()) {
            throw new IllegalArgumentException(
                    "prefix length " + length + " is not within 0.." + address.bits());
        }
        address = mask(address, length);
    }

    /// One address: a `/32` or `/128`.
    public static IpPrefix of(IpAddress address) {
        return new IpPrefix(address, address.bits());
    }

    /// Reads `10.100.0.0/16`. Clears host bits; a bare address becomes a `/32` or `/128`.
    ///
    /// @throws IllegalArgumentException with the text, if it is not a prefix
    public static IpPrefix parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            return of(IpAddress.parse(text));
        }
        String length = text.substring(slash + 1);
        if (!length.matches("\\d{1,3}")) {
            throw new IllegalArgumentException("not a prefix: " + text);
        }
        return new IpPrefix(IpAddress.parse(text.substring(0, slash)), Integer.parseInt(length));
    }

    /// Reads the same, and refuses host bits instead of clearing them.
    ///
    /// @throws IllegalArgumentException with the text and what is wrong with it
    public static IpPrefix parseExact(String text) {
        IpPrefix prefix = parse(text);
        if (!IpAddress.parse(text.replaceFirst("/.*", "")).equals(prefix.address)) {
            throw new IllegalArgumentException(
                    text + " has host bits set; the network would be " + prefix);
        }
        return prefix;
    }

    public boolean contains(IpAddress candidate) {
        if (candidate.bits() != address.bits()) {
            return false;
        }
        int lowBits = address.isV4() ? length + 32 : Math.max(length - 64, 0);
        return ((candidate.high() ^ address.high()) & ones(Math.min(length, 64))) == 0
                && ((candidate.low() ^ address.low()) & ones(lowBits)) == 0;
    }

    public boolean contains(IpPrefix other) {
        return other.length >= length && contains(other.address);
    }

    public boolean overlaps(IpPrefix other) {
        return contains(other) || other.contains(this);
    }

    /// How many addresses it has; for IPv4.
    public long size() {
        return 1L << (address.bits() - length);
    }

    /// The last address; for IPv4.
    public IpAddress last() {
        return IpAddress.v4((int) (address.low() + size() - 1));
    }

    public boolean isSingle() {
        return length == address.bits();
    }

    // Written out because the agent runs without C2, where the two generated methods together take
    // 140 ns instead of 27 ns.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IpPrefix it && length == it.length && address.equals(it.address);
    }

    @Override
    public int hashCode() {
        return 31 * address.hashCode() + length;
    }

    @Override
    public int compareTo(IpPrefix other) {
        int byAddress = address.compareTo(other.address);
        return byAddress != 0 ? byAddress : Integer.compare(length, other.length);
    }

    @Override
    public String toString() {
        return address + "/" + length;
    }

    private static IpAddress mask(IpAddress address, int length) {
        if (address.isV4()) {
            return new IpAddress(32, 0, address.low() & 0xffff_ffffL & ones(length + 32));
        }
        return IpAddress.v6(
                address.high() & ones(Math.min(length, 64)),
                address.low() & ones(Math.max(length - 64, 0)));
    }

    /// 64 bits of which the first `count` are set; 0 to 64.
    private static long ones(int count) {
        return count == 0 ? 0 : -1L << (64 - count);
    }

    /// Splits the prefixes that contain an IPv4 address so that none does.
    public static List<IpPrefix> without(List<IpPrefix> prefixes, IpAddress address) {
        List<IpPrefix> rest = new ArrayList<>(prefixes);
        for (IpPrefix prefix : prefixes) {
            if (prefix.contains(address)) {
                rest.remove(prefix);
                for (int length = prefix.length() + 1; length <= 32; length++) {
                    int sibling = (int) address.low() ^ (1 << (32 - length));
                    rest.add(new IpPrefix(IpAddress.v4(sibling), length));
                }
            }
        }
        return rest;
    }
}
