// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import warren.net.IpPrefix;

/// Consecutive values of a [Field], including both ends. Immutable.
public record Range(BigInteger first, BigInteger last) {
    public static Range of(long value) {
        return of(value, value);
    }

    public static Range of(long first, long last) {
        return new Range(BigInteger.valueOf(first), BigInteger.valueOf(last));
    }

    public static Range of(IpPrefix prefix) {
        int hostBits = prefix.address().bits() - prefix.length();
        BigInteger network = new BigInteger(1, prefix.address().toBytes()).shiftRight(hostBits);
        return new Range(network, network).extended(hostBits);
    }

    public static Range of(byte[] first, byte[] last) {
        return new Range(new BigInteger(1, first), new BigInteger(1, last));
    }

    /// The name of one link.
    public static Range link(String name) {
        byte[] padded =
                Arrays.copyOf(name.getBytes(StandardCharsets.UTF_8), Field.INPUT_LINK.bytes);
        return of(padded, padded);
    }

    /// The names of all links that start with `start`.
    public static Range links(String start) {
        byte[] bytes = start.getBytes(StandardCharsets.UTF_8);
        return of(bytes, bytes).extended(8 * Math.max(0, Field.INPUT_LINK.bytes - bytes.length));
    }

    /// The values that consist of a value of this range and any further `bits`.
    Range extended(int bits) {
        return new Range(
                first.shiftLeft(bits),
                last.add(BigInteger.ONE).shiftLeft(bits).subtract(BigInteger.ONE));
    }

    public boolean contains(Range other) {
        return first.compareTo(other.first) <= 0 && other.last.compareTo(last) <= 0;
    }

    public boolean overlaps(Range other) {
        return first.compareTo(other.last) <= 0 && other.first.compareTo(last) <= 0;
    }
}
