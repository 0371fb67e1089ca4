// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import org.jspecify.annotations.Nullable;
import warren.net.IpPrefix;

/// A policy routing rule with its most common selectors and its owner. Immutable.
///
/// @param destination the rule matches nothing outside it; other selectors may narrow it further
/// @param minPrefixLength the lookup ignores wider routes (`suppress_prefixlength` plus 1)
/// @param protocol the program that added it, as in [Route#protocol]
public record RuleEntry(
        Rule rule, IpPrefix destination, Selectors selectors, int minPrefixLength, int protocol) {
    /// @param source null for any
    /// @param inputLink null for any; `lo` matches the host's own packets
    /// @param markMask the bits of the packet's mark that must equal `mark`
    public record Selectors(
            @Nullable IpPrefix source, @Nullable String inputLink, int mark, int markMask) {
        public static final Selectors NONE = new Selectors(null, null, 0, 0);
    }
}
