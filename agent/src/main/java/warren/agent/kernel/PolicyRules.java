// SPDX-License-Identifier: Apache-2.0
package warren.agent.kernel;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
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
            Map<Integer, List<RuleEntry>> present =
                    byPriority(rules.stream().filter(PolicyRules::isOurs));
            // Rules of one priority apply in the order of their creation, so all are replaced if
            // any is missing. Rules of another priority go last, so that a move loses no packet.
            for (var wanted : byPriority(wanted(own, rules)).entrySet()) {
                List<RuleEntry> inPlace =
                        Objects.requireNonNullElse(present.remove(wanted.getKey()), List.of());
                if (!inPlace.equals(wanted.getValue())) {
                    delete(inPlace.stream(), changes);
                    wanted.getValue().forEach(it -> changes.add(new Change.AddRule(it)));
                }
            }
            delete(present.values().stream().flatMap(List::stream), changes);
        }
        return changes;
    }

    private static Map<Integer, List<RuleEntry>> byPriority(Stream<RuleEntry> rules) {
        return rules.collect(
                Collectors.groupingBy(
                        it -> it.rule().priority(), TreeMap::new, Collectors.toList()));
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

    /// A foreign rule for overlay addresses is deliberate, and stays ahead of Warren's rules. If
    /// that rule uses the main table, its destination gets dropping rules of its own.
    private static Stream<RuleEntry> wanted(List<IpPrefix> prefixes, List<RuleEntry> actual) {
        List<RuleEntry> foreign = foreign(prefixes, actual);
        int priority = priority(prefixes, foreign);
        List<RuleEntry> rules = new ArrayList<>();
        for (IpPrefix prefix : prefixes) {
            for (RuleEntry earlier : foreign) {
                if (earlier.rule().priority() <= priority
                        && earlier.rule().action() == Rule.Action.LOOKUP
                        && earlier.rule().table() == RtnetlinkConstants.RT_TABLE_MAIN
                        && prefix.contains(earlier.destination())) {
                    rules.addAll(
                            ingress(prefix, earlier.destination(), earlier.rule().priority() - 1));
                }
            }
            rules.addAll(ingress(prefix, prefix, priority));
            rules.addAll(egress(prefix, priority));
            rules.add(
                    entry(
                            rule(prefix, priority, Rule.Action.LOOKUP),
                            prefix,
                            Selectors.NONE,
                            prefix.length()));
        }
        return rules.stream().distinct().sorted(Comparator.comparing(PolicyRules::position));
    }

    /// Within one priority: the exceptions, the dropping rules, and the lookups.
    private static int position(RuleEntry entry) {
        if (entry.rule().action() == Rule.Action.BLACKHOLE) {
            return 1;
        }
        return entry.selectors().equals(Selectors.NONE) ? 2 : 0;
    }

    /// Between two overlay addresses, a packet needs [#MARK]. Other packets pass with any mark,
    /// because the ruleset leaves the administrator's marks on those packets as they are.
    ///
    /// @param destination all or part of the prefix
    private static List<RuleEntry> ingress(IpPrefix prefix, IpPrefix destination, int priority) {
        Rule lookup = rule(prefix, priority, Rule.Action.LOOKUP);
        Rule drop = rule(prefix, priority, Rule.Action.BLACKHOLE);
        return List.of(
                entry(lookup, destination, new Selectors(null, OWN_PACKETS, 0, 0), prefix.length()),
                entry(drop, destination, new Selectors(null, null, 0, WHOLE_MARK), 0),
                entry(drop, destination, new Selectors(prefix, null, 0, MARK), 0));
    }

    /// IPv4 has no rule for egress, because the uplink's reverse path filter would apply that rule
    /// to the replies. Instead, the reverse path filter of Warren's own links drops unmarked
    /// egress: see [NodeNetwork].
    private static List<RuleEntry> egress(IpPrefix prefix, int priority) {
        Rule lookup = rule(prefix, priority, Rule.Action.LOOKUP);
        Rule drop = rule(prefix, priority, Rule.Action.BLACKHOLE);
        List<RuleEntry> rules = new ArrayList<>();
        for (IpPrefix outside : prefix.address().isV4() ? List.<IpPrefix>of() : IPV6_HALVES) {
            rules.add(entry(lookup, outside, new Selectors(prefix, OWN_PACKETS, 0, WHOLE_MARK), 0));
            rules.add(entry(drop, outside, new Selectors(prefix, null, 0, WHOLE_MARK), 0));
        }
        return rules;
    }

    private static Rule rule(IpPrefix prefix, int priority, Rule.Action action) {
        return new Rule(Family.of(prefix), priority, action, RtnetlinkConstants.RT_TABLE_MAIN);
    }

    private static RuleEntry entry(
            Rule rule, IpPrefix destination, Selectors selectors, int minPrefixLength) {
        return new RuleEntry(
                rule, destination, selectors, minPrefixLength, RtnetlinkConstants.RTPROT_WARREN);
    }

    /// The rules of others that match overlay addresses and follow the local table. Ahead of that
    /// table, Warren's rules would route this node's own addresses away.
    private static List<RuleEntry> foreign(List<IpPrefix> prefixes, List<RuleEntry> actual) {
        List<RuleEntry> matching =
                actual.stream()
                        .filter(entry -> entry.protocol() != RtnetlinkConstants.RTPROT_WARREN)
                        .filter(entry -> prefixes.stream().anyMatch(entry.destination()::overlaps))
                        .toList();
        int local =
                matching.stream()
                        .filter(entry -> isGeneral(entry, prefixes))
                        .map(RuleEntry::rule)
                        .filter(rule -> rule.table() == RtnetlinkConstants.RT_TABLE_LOCAL)
                        .mapToInt(Rule::priority)
                        .max()
                        .orElse(0);
        return matching.stream().filter(entry -> entry.rule().priority() > local).toList();
    }

    /// Just ahead of the first general rule.
    private static int priority(List<IpPrefix> prefixes, List<RuleEntry> foreign) {
        return foreign.stream()
                        .filter(entry -> isGeneral(entry, prefixes))
                        .mapToInt(entry -> entry.rule().priority())
                        .reduce(MAIN_PRIORITY, Math::min)
                - 1;
    }

    /// Whether a rule's destination is wider than a prefix, as that of a VPN's rule is.
    private static boolean isGeneral(RuleEntry entry, List<IpPrefix> prefixes) {
        return prefixes.stream()
                .anyMatch(
                        it -> entry.destination().contains(it) && !entry.destination().equals(it));
    }
}
