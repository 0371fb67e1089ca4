// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.net.IpPrefix;

/// Finds the routing rules and routes of other programs that may stop traffic between containers.
final class RoutingVeto {
    private static final Set<Route.Type> REFUSING =
            Set.of(Route.Type.BLACKHOLE, Route.Type.UNREACHABLE, Route.Type.PROHIBIT);

    private RoutingVeto() {}

    /// Why the fast path must not run; null if it may.
    ///
    /// @param overlay the prefixes of the containers' addresses
    /// @param rules in the kernel's order
    /// @param routes those of the main table
    static @Nullable String find(
            List<IpPrefix> overlay, List<RuleEntry> rules, List<Route> routes) {
        for (IpPrefix prefix : overlay) {
            Rule rule = firstObstacle(prefix, rules);
            if (rule != null) {
                return "it would bypass the %s routing rule with priority %d"
                        .formatted(prefix.address().isV4() ? "IPv4" : "IPv6", rule.priority());
            }
            for (Route route : routes) {
                if (REFUSING.contains(route.type())
                        && route.protocol() != RtnetlinkConstants.RTPROT_WARREN
                        && prefix.contains(route.destination())
                        && !prefix.equals(route.destination())) {
                    return "it would bypass the route that blocks " + route.destination();
                }
            }
        }
        return null;
    }

    /// The main table has a route to every container, so no rule after its lookup applies. Warren
    /// puts such a lookup ahead of general rules, such as Tailscale's `unreachable`.
    private static @Nullable Rule firstObstacle(IpPrefix prefix, List<RuleEntry> rules) {
        for (RuleEntry entry : rules) {
            Rule rule = entry.rule();
            boolean isOurs = entry.protocol() == RtnetlinkConstants.RTPROT_WARREN;
            boolean usesMain = rule.looksUpMainTable();
            if (usesMain
                    && entry.destination().contains(prefix)
                    && (isOurs
                            ? entry.selectors().equals(RuleEntry.Selectors.NONE)
                            : rule.priority() == Rule.MAIN_PRIORITY)) {
                return null;
            }
            if (!isOurs && !usesMain && mayStop(entry, prefix)) {
                return rule;
            }
        }
        return null;
    }

    /// Another table may block the overlay addresses that a rule names.
    private static boolean mayStop(RuleEntry entry, IpPrefix prefix) {
        return switch (entry.rule().action()) {
            case NOP -> false;
            case LOOKUP, GOTO -> prefix.contains(entry.destination());
            case BLACKHOLE, UNREACHABLE, PROHIBIT, OTHER -> prefix.overlaps(entry.destination());
        };
    }
}
