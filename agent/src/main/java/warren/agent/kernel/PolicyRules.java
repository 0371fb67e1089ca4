// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import warren.linux.route.Family;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.net.IpPrefix;

/// Keeps Warren's prefixes in the main table when another program's rules come before it.
///
/// No fixed priority would do: wg-quick lets the kernel choose, which puts its rules just ahead of
/// all others. So Warren's rules move with the first foreign one, and exist only while it does.
public final class PolicyRules {
    private static final int MAIN_PRIORITY = 32766;

    private PolicyRules() {}

    /// Adds before it deletes, so that moving a rule loses no packet.
    ///
    /// @param prefixes empty to remove all of Warren's rules
    public static List<Change> changes(List<IpPrefix> prefixes, List<RuleEntry> actual) {
        List<RuleEntry> wanted =
                prefixes.stream().flatMap(prefix -> ruleFor(prefix, actual).stream()).toList();
        Stream<RuleEntry> missing = wanted.stream().filter(it -> !actual.contains(it));
        Stream<RuleEntry> stale = actual.stream().filter(it -> isOurs(it) && !wanted.contains(it));
        return Stream.<Change>concat(
                        missing.map(Change.AddRule::new), stale.map(Change.DeleteRule::new))
                .toList();
    }

    static boolean isOurs(RuleEntry entry) {
        return entry.protocol() == RtnetlinkConstants.RTPROT_WARREN
                && entry.rule().table() == RtnetlinkConstants.RT_TABLE_MAIN
                && entry.destination().length() > 0;
    }

    private static Optional<RuleEntry> ruleFor(IpPrefix prefix, List<RuleEntry> actual) {
        // A rule that names overlay addresses is deliberate, and no reason to add one.
        List<RuleEntry> wider =
                actual.stream()
                        .filter(entry -> entry.destination().contains(prefix))
                        .filter(entry -> !entry.destination().equals(prefix))
                        .toList();
        // Ahead of the local table, the rule would route this node's own addresses away.
        int local =
                wider.stream()
                        .map(RuleEntry::rule)
                        .filter(rule -> rule.table() == RtnetlinkConstants.RT_TABLE_LOCAL)
                        .mapToInt(Rule::priority)
                        .max()
                        .orElse(0);
        return wider.stream()
                .filter(entry -> entry.protocol() != RtnetlinkConstants.RTPROT_WARREN)
                .map(entry -> entry.rule().priority())
                .filter(priority -> priority > local && priority < MAIN_PRIORITY)
                .min(Comparator.naturalOrder())
                .map(first -> lookupMain(prefix, first - 1));
    }

    private static RuleEntry lookupMain(IpPrefix prefix, int priority) {
        int table = RtnetlinkConstants.RT_TABLE_MAIN;
        Rule rule = new Rule(Family.of(prefix), priority, Rule.Action.LOOKUP, table);
        return new RuleEntry(rule, prefix, RtnetlinkConstants.RTPROT_WARREN);
    }
}
