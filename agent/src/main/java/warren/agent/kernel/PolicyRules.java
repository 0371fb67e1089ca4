// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import warren.linux.route.Family;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.linux.route.RuleEntry.Selectors;
import warren.net.IpPrefix;

/// Warren's routing rules. They drop forwarded overlay packets that the nftables ruleset has not
/// marked, so traffic stops while that ruleset is missing. They also keep Warren's prefixes in the
/// main table when a VPN has rules of its own. See `docs/adr/0041-routing-needs-the-ruleset.md`.
///
/// No fixed priority would do: wg-quick lets the kernel choose, which puts its rules just ahead of
/// all others. So Warren's rules move with the first foreign rule.
///
/// Every rule names the main table and a destination, even if it needs neither. That is how every
/// release recognises the rules, so a rollback removes them.
public final class PolicyRules {
    /// The bit of the packet mark that the ruleset sets. Tailscale, wg-quick, Docker, netavark,
    /// CNI's plugins, kube-proxy and Calico leave this bit alone.
    public static final int MARK = 0x1000;

    private static final int WHOLE_MARK = -1;
    private static final int MAIN_PRIORITY = 32766;
    private static final String OWN_PACKETS = "lo";

    /// All IPv6 addresses.
    private static final List<IpPrefix> IPV6_HALVES =
            List.of(IpPrefix.parse("::/1"), IpPrefix.parse("8000::/1"));

    private PolicyRules() {}

    /// @param prefixes empty to remove all of Warren's rules
    public static List<Change> changes(List<IpPrefix> prefixes, List<RuleEntry> actual) {
        List<Change> changes = new ArrayList<>();
        for (Family family : Family.values()) {
            List<IpPrefix> own = prefixes.stream().filter(it -> Family.of(it) == family).toList();
            List<RuleEntry> rules =
                    actual.stream().filter(it -> it.rule().family() == family).toList();
            int priority = priority(own, rules);
            List<RuleEntry> wanted = rules(own, priority);
            List<RuleEntry> present = rules.stream().filter(PolicyRules::isOurs).toList();
            // Rules of one priority apply in the order of their creation, so all are replaced if
            // any is missing. Rules of another priority go last, so that a move loses no packet.
            List<RuleEntry> inPlace =
                    present.stream().filter(it -> it.rule().priority() == priority).toList();
            if (!inPlace.equals(wanted)) {
                delete(inPlace.stream(), changes);
                wanted.forEach(it -> changes.add(new Change.AddRule(it)));
            }
            delete(present.stream().filter(it -> !inPlace.contains(it)), changes);
        }
        return changes;
    }

    /// Deletes the dropping rules before their exceptions. The other rules keep their order,
    /// because the kernel deletes the first rule that has the given selectors.
    private static void delete(Stream<RuleEntry> rules, List<Change> changes) {
        rules.sorted(Comparator.comparing(it -> it.rule().action() != Rule.Action.BLACKHOLE))
                .forEach(it -> changes.add(new Change.DeleteRule(it)));
    }

    static boolean isOurs(RuleEntry entry) {
        return entry.protocol() == RtnetlinkConstants.RTPROT_WARREN
                && entry.rule().table() == RtnetlinkConstants.RT_TABLE_MAIN
                && entry.destination().length() > 0;
    }

    /// Between two overlay addresses, a packet needs [#MARK]. Other packets pass with any mark,
    /// because the ruleset leaves the administrator's marks on those packets as they are.
    ///
    /// IPv4 has no rule for egress, because the uplink's reverse path filter would apply that rule
    /// to the replies. Instead, the reverse path filter of Warren's own links drops unmarked
    /// egress: see [NodeNetwork].
    private static List<RuleEntry> rules(List<IpPrefix> prefixes, int priority) {
        List<RuleEntry> exceptions = new ArrayList<>();
        List<RuleEntry> drops = new ArrayList<>();
        List<RuleEntry> lookups = new ArrayList<>();
        for (IpPrefix prefix : prefixes) {
            Rule lookup = rule(prefix, priority, Rule.Action.LOOKUP);
            Rule drop = rule(prefix, priority, Rule.Action.BLACKHOLE);
            exceptions.add(
                    entry(lookup, prefix, new Selectors(null, OWN_PACKETS, 0, 0), prefix.length()));
            drops.add(entry(drop, prefix, new Selectors(null, null, 0, WHOLE_MARK), 0));
            drops.add(entry(drop, prefix, new Selectors(prefix, null, 0, MARK), 0));
            for (IpPrefix outside : prefix.address().isV4() ? List.<IpPrefix>of() : IPV6_HALVES) {
                exceptions.add(
                        entry(
                                lookup,
                                outside,
                                new Selectors(prefix, OWN_PACKETS, 0, WHOLE_MARK),
                                0));
                drops.add(entry(drop, outside, new Selectors(prefix, null, 0, WHOLE_MARK), 0));
            }
            lookups.add(entry(lookup, prefix, Selectors.NONE, prefix.length()));
        }
        return Stream.of(exceptions, drops, lookups).flatMap(List::stream).toList();
    }

    private static Rule rule(IpPrefix prefix, int priority, Rule.Action action) {
        return new Rule(Family.of(prefix), priority, action, RtnetlinkConstants.RT_TABLE_MAIN);
    }

    private static RuleEntry entry(
            Rule rule, IpPrefix destination, Selectors selectors, int minPrefixLength) {
        return new RuleEntry(
                rule, destination, selectors, minPrefixLength, RtnetlinkConstants.RTPROT_WARREN);
    }

    /// Just ahead of the first rule that would otherwise route the prefixes.
    private static int priority(List<IpPrefix> prefixes, List<RuleEntry> actual) {
        List<Rule> foreign =
                actual.stream()
                        .filter(entry -> entry.protocol() != RtnetlinkConstants.RTPROT_WARREN)
                        .filter(entry -> prefixes.stream().anyMatch(it -> mustPrecede(entry, it)))
                        .map(RuleEntry::rule)
                        .toList();
        // Ahead of the local table, the rules would route this node's own addresses away.
        int local =
                foreign.stream()
                        .filter(rule -> rule.table() == RtnetlinkConstants.RT_TABLE_LOCAL)
                        .mapToInt(Rule::priority)
                        .max()
                        .orElse(0);
        return foreign.stream()
                        .mapToInt(Rule::priority)
                        .filter(priority -> priority > local)
                        .reduce(MAIN_PRIORITY, Math::min)
                - 1;
    }

    /// A rule that sends overlay addresses elsewhere is deliberate, and may stay ahead. A rule that
    /// looks them up in the main table must not, because it would bypass the dropping rules.
    private static boolean mustPrecede(RuleEntry foreign, IpPrefix prefix) {
        return prefix.contains(foreign.destination())
                ? foreign.rule().action() == Rule.Action.LOOKUP
                        && foreign.rule().table() == RtnetlinkConstants.RT_TABLE_MAIN
                : foreign.destination().contains(prefix);
    }
}
