// SPDX-License-Identifier: Apache-2.0
package warren.linux.ruleset;

import java.util.List;

/// A rule of nftables or iptables, which applies to the packets that meet all `matches`. Immutable.
public record FilterRule(List<Match> matches, Verdict verdict) {
    /// Stands for rules that could not be read, and so may drop any packet.
    public static final FilterRule UNREADABLE =
            new FilterRule(List.of(Match.unknown(Field.OTHER)), Verdict.DROP);

    public FilterRule {
        matches = List.copyOf(matches);
    }
}
