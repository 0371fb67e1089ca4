// SPDX-License-Identifier: Apache-2.0
package warren.net;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// An IPv4 or IPv6 address as a number: the low `bits` bits of `high:low`, most significant first.
/// Immutable. An IPv4-mapped IPv6 address counts as IPv6 here; code that reads addresses from
/// dual-stack sockets unmaps them first.
///
/// @param bits 32 for IPv4, 128 for IPv6
/// @param high the first 64 bits of an IPv6 address; 0 for IPv4
/// @param low the last 64 bits of an IPv6 address; the IPv4 address as an unsigned number
public record IpAddress(int bits, long high, long low) implements Comparable<IpAddress> {
    public IpAddress {
        if (bits != 32 && bits != 128) {
            throw new IllegalArgumentException("an address has 32 or 128 bits, not " + bits);
        }
        if (bits == 32 && (high != 0 || low >>> 32 != 0)) {
            throw new IllegalArgumentException("more than 32 bits in an IPv4 address");
        }
    }

    public static IpAddress v4(int value) {
        return new IpAddress(32, 0, Integer.toUnsignedLong(value));
    }

    public static IpAddress v6(long high, long low) {
        return new IpAddress(128, high, low);
    }

    /// @param bytes 4 or 16 bytes in network order
    public static IpAddress of(byte[] bytes) {
        return switch (bytes.length) {
            case 4 -> new IpAddress(32, 0, number(bytes, 0, 4));
            case 16 -> new IpAddress(128, number(bytes, 0, 8), number(bytes, 8, 8));
            default ->
                    throw new IllegalArgumentException(
                            "an address has 4 or 16 bytes, not " + bytes.length);
        };
    }

    public static IpAddress of(InetAddress address) {
        return of(address.getAddress());
    }

    /// Reads a literal such as `10.100.0.2` or `fd00::1`; never asks a name server.
    ///
    /// @throws IllegalArgumentException with the text, if it is not an address literal
    public static IpAddress parse(String text) {
        IpAddress plain = text.indexOf(':') < 0 ? null : Ipv6Text.parseGroups(text);
        if (plain != null) {
            return plain;
        }
        long quad = quad(text.substring(text.lastIndexOf(':') + 1));
        if (text.indexOf(':') < 0 && quad >= 0) {
            return v4((int) quad);
        }
        if (!isV6Shape(text) || (text.indexOf('.') >= 0 && quad < 0)) {
            throw new IllegalArgumentException("not an IP address: " + text);
        }
        try {
            InetAddress literal = Inet6Address.ofLiteral(text);
            if (literal.getAddress().length == 4) { // the JDK unmaps ::ffff:a.b.c.d
                return v6(0, 0xffff_0000_0000L | of(literal).low);
            }
            return of(literal);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not an IP address: " + text, e);
        }
    }

    /// The number that a dotted quad stands for, or -1 for any other text. Refuses leading zeros,
    /// which some parsers read as octal.
    private static long quad(String text) {
        long value = 0;
        int parts = 0;
        int part = -1;
        for (int i = 0; i <= text.length(); i++) {
            char c = i == text.length() ? '.' : text.charAt(i);
            if (c == '.' && part >= 0) {
                value = value << 8 | part;
                parts++;
                part = -1;
            } else if (c >= '0' && c <= '9' && part != 0 && part < 100) {
                part = Math.max(part, 0) * 10 + c - '0';
            } else {
                return -1;
            }
            if (part > 255) {
                return -1;
            }
        }
        return parts == 4 ? value : -1;
    }

    /// Refuses what the JDK's parser wrongly accepts: brackets, scopes and groups of more than four
    /// digits. The JDK checks everything else.
    private static boolean isV6Shape(String text) {
        int digits = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            digits = HexFormat.isHexDigit(c) ? digits + 1 : 0;
            if (digits > 4 || (digits == 0 && c != ':' && c != '.')) {
                return false;
            }
        }
        return text.indexOf(':') >= 0;
    }

    public boolean isV4() {
        return bits == 32;
    }

    /// 4 or 16 bytes in network order; a new array.
    public byte[] toBytes() {
        byte[] bytes = new byte[bits / 8];
        for (int i = 0; i < bytes.length; i++) {
            int shift = (bytes.length - 1 - i) * 8;
            bytes[i] = (byte) (shift >= 64 ? high >>> (shift - 64) : low >>> shift);
        }
        return bytes;
    }

    public InetAddress toInetAddress() {
        try {
            return InetAddress.getByAddress(toBytes());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("4 and 16 bytes are always an address", e);
        }
    }

    // Written out because the agent runs without C2, where a record's generated methods are slow.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IpAddress it && low == it.low && high == it.high && bits == it.bits;
    }

    @Override
    public int hashCode() {
        return 31 * (31 * bits + Long.hashCode(high)) + Long.hashCode(low);
    }

    @Override
    public int compareTo(IpAddress other) {
        int byBits = Integer.compare(bits, other.bits);
        int byHigh = byBits != 0 ? byBits : Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    /// Dotted quad, or RFC 5952 text.
    @Override
    public String toString() {
        if (isV4()) {
            return (low >>> 24)
                    + "."
                    + ((low >>> 16) & 255)
                    + "."
                    + ((low >>> 8) & 255)
                    + "."
                    + (low & 255);
        }
        return Ipv6Text.format(high, low);
    }

    private static long number(byte[] bytes, int from, int count) {
        long value = 0;
        for (int i = from; i < from + count; i++) {
            value = (value << 8) | (bytes[i] & 0xffL);
        }
        return value;
    }
}
