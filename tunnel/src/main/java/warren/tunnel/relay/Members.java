// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.tunnel.uapi.UapiValue;

/// All who may use the relay, to be found by key and by endpoint without allocating. Immutable, but
/// for what the loop keeps in each [Member].
///
/// No endpoint may be that of another relay. While the agent is stopped, the file does not change,
/// so the relay keeps forwarding the packets of an evicted node, which the recipients drop.
final class Members {
    /// Every initiation may cost a hash for each.
    static final int MAX = 4096;

    static final Members NONE = new Members(List.of(), RelayOptions.MBIT, 0);

    /// The most to forward for all of them, in 10⁶ bits a second.
    final int mbit;

    /// How many lines were not taken.
    final int skipped;

    final List<Member> all;
    private final @Nullable Member[] byId;
    private final @Nullable Member[] byEndpoint;

    private Members(List<Member> all, int mbit, int skipped) {
        this.all = all;
        this.mbit = mbit;
        this.skipped = skipped;
        int slots = Integer.highestOneBit(all.size() + 1) * 4; // at most half full
        byId = new Member[slots];
        byEndpoint = new Member[slots];
        for (Member member : all) {
            IpAddress at = member.endpoint.address();
            put(byId, hash(member.id), member);
            put(byEndpoint, hash(at.high(), at.low(), member.endpoint.port()), member);
        }
    }

    /// Reads lines `KEY ENDPOINT` and [RotatedKeys], and before them `limit MBIT` if it is there.
    /// Skips those that are wrong, or repeat a key or an endpoint.
    ///
    /// @param before whose members go on where their line is the same
    static Members parse(List<String> lines, Members before) {
        List<Member> all = new ArrayList<>();
        Set<Object> seen = new HashSet<>();
        boolean limited = !lines.isEmpty() && lines.getFirst().matches("limit [1-9][0-9]{0,5}");
        int first = limited ? 1 : 0;
        for (String line : lines.subList(first, lines.size())) {
            Member member = all.size() < MAX ? member(line, before) : null;
            if (member != null && seen.add(member.key) && seen.add(member.endpoint)) {
                all.add(member);
            }
        }
        Map<PublicKey, List<PublicKey>> rotated = RotatedKeys.parse(lines);
        all.forEach(
                member -> member.useKeys(rotated.getOrDefault(member.key, List.of(member.key))));
        int mbit = limited ? Integer.parseInt(lines.getFirst().substring(6)) : RelayOptions.MBIT;
        return new Members(
                List.copyOf(all), mbit, lines.size() - first - all.size() - rotated.size());
    }

    private static @Nullable Member member(String line, Members before) {
        int space = line.indexOf(' ');
        Endpoint endpoint = space < 0 ? null : UapiValue.endpoint(line.substring(space + 1));
        if (endpoint == null) {
            return null;
        }
        try {
            Member member = new Member(PublicKey.ofBase64(line.substring(0, space)), endpoint);
            Member old = before.withId(member.id);
            return old != null && old.endpoint.equals(endpoint) ? old : member;
        } catch (IllegalArgumentException _) { // not a key
            return null;
        }
    }

    @Nullable Member withId(long id) {
        int slot = hash(id);
        Member member = at(byId, slot);
        while (member != null && member.id != id) {
            member = at(byId, ++slot);
        }
        return member;
    }

    @Nullable Member withEndpoint(int bits, long high, long low, int port) {
        int slot = hash(high, low, port);
        Member member = at(byEndpoint, slot);
        while (member != null && !isAt(member.endpoint, bits, high, low, port)) {
            member = at(byEndpoint, ++slot);
        }
        return member;
    }

    private static boolean isAt(Endpoint endpoint, int bits, long high, long low, int port) {
        IpAddress address = endpoint.address();
        return endpoint.port() == port
                && address.low() == low
                && address.high() == high
                && address.bits() == bits;
    }

    private static void put(@Nullable Member[] table, int hash, Member member) {
        int slot = hash;
        while (at(table, slot) != null) {
            slot++;
        }
        table[slot & (table.length - 1)] = member;
    }

    private static @Nullable Member at(@Nullable Member[] table, int slot) {
        return table[slot & (table.length - 1)];
    }

    private static int hash(long high, long low, int port) {
        return hash((31 * high + low) * 31 + port);
    }

    private static int hash(long value) {
        return (int) ((value * 0x9e3779b97f4a7c15L) >>> 32);
    }
}
