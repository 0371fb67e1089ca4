// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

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

/// Warren's routing rules. They keep Warren's prefixes in the main table when a VPN has rules of
/// its own. On a node whose links may lack the fail-closed filters, they also drop forwarded
/// overlay packets that the nftables ruleset has not marked. See
/// `docs/adr/0041-traffic-needs-the-ruleset.md`.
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

    private static final String OWN_PACKETS = "lo";

    /// All IPv6 addresses.
    private static final List<IpPrefix> IPV6_HALVES =
            List.of(IpPrefix.parse("::/1"), IpPrefix.parse("8000::/1"));

    private PolicyRules() {}

    /// @param prefixes empty to remove all of Warren's rules
    /// @param dropping whether to include the dropping rules
    public static List<Change> changes(
            List<IpPrefix> prefixes, boolean dropping, List<RuleEntry> actual) {
        List<Change> changes = new ArrayList<>();
        for (Family family : Family.values()) {
            List<IpPrefix> own = prefixes.stream().filter(it -> Family.of(it) == family).toList();
            List<RuleEntry> rules =
                    actual.stream().filter(it -> it.rule().family() == family).toList();
            Map<Integer, List<RuleEntry>> present =
                    byPriority(rules.stream().filter(PolicyRules::isOurs));
            // Rules of one priority apply in the order of their creation, so all are replaced if
            // any is missing. Rules of another priority go last, so that a move loses no packet.
            for (var wanted : byPriority(wanted(own, dropping, rules)).entrySet()) {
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

    public static boolean anyDrops(List<RuleEntry> rules) {
        return rules.stream()
                .anyMatch(it -> isOurs(it) && it.rule().action() == Rule.Action.BLACKHOLE);
    }

    static boolean isOurs(RuleEntry entry) {
        return entry.protocol() == RtnetlinkConstants.RTPROT_WARREN
                && entry.rule().table() == RtnetlinkConstants.RT_TABLE_MAIN
                && entry.destination().length() > 0;
    }

    /// Within one priority, the exceptions come first, then the dropping rules, then the lookups.
    private static Stream<RuleEntry> wanted(
            List<IpPrefix> prefixes, boolean dropping, List<RuleEntry> actual) {
        List<RuleEntry> foreign = foreign(prefixes, actual);
        int priority = priority(prefixes, foreign);
        Stream<RuleEntry> lookups =
                prefixes.stream().map(it -> lookup(it, priority, Selectors.NONE, it.length()));
        if (!dropping) {
            // Without a VPN the node has no rules, because any rule slows down all of its routing.
            return priority < Rule.MAIN_PRIORITY - 1 ? lookups : Stream.empty();
        }
        List<Closed> closed =
                prefixes.stream().flatMap(it -> closed(it, priority, foreign)).toList();
        return Stream.of(
                        closed.stream().map(Closed::ownPackets),
                        closed.stream().flatMap(it -> it.drops.stream()),
                        lookups)
                .flatMap(it -> it)
                .distinct();
    }

    /// The dropping rules for one destination, and their exception for the host's own packets.
    private record Closed(RuleEntry ownPackets, List<RuleEntry> drops) {}

    /// A foreign rule for overlay addresses is deliberate, and stays ahead of Warren's rules. If
    /// that rule uses the main table, its destination gets dropping rules of its own.
    private static Stream<Closed> closed(IpPrefix prefix, int priority, List<RuleEntry> foreign) {
        List<Closed> all = new ArrayList<>();
        for (RuleEntry earlier : foreign) {
            if (earlier.rule().priority() <= priority
                    && earlier.rule().looksUpMainTable()
                    && prefix.contains(earlier.destination())) {
                all.add(ingress(prefix, earlier.destination(), earlier.rule().priority() - 1));
            }
        }
        all.add(ingress(prefix, prefix, priority));
        // IPv4 has no rule for egress, because the uplink's reverse path filter would apply
        // that rule to the replies. The filter of Warren's own links drops unmarked egress.
        if (!prefix.address().isV4()) {
            IPV6_HALVES.forEach(outside -> all.add(egress(prefix, outside, priority)));
        }
        return all.stream();
    }

    /// Between two overlay addresses, a packet needs [#MARK]. Other packets pass with any mark,
    /// because the ruleset leaves the administrator's marks on those packets as they are.
    ///
    /// @param destination all or part of the prefix
    private static Closed ingress(IpPrefix prefix, IpPrefix destination, int priority) {
        return new Closed(
                lookup(
                        destination,
                        priority,
                        new Selectors(null, OWN_PACKETS, 0, 0),
                        prefix.length()),
                List.of(
                        drop(destination, priority, new Selectors(null, null, 0, WHOLE_MARK)),
                        drop(destination, priority, new Selectors(prefix, null, 0, MARK))));
    }

    private static Closed egress(IpPrefix prefix, IpPrefix outside, int priority) {
        return new Closed(
                lookup(outside, priority, new Selectors(prefix, OWN_PACKETS, 0, WHOLE_MARK), 0),
                List.of(drop(outside, priority, new Selectors(prefix, null, 0, WHOLE_MARK))));
    }

    private static RuleEntry lookup(
            IpPrefix destination, int priority, Selectors selectors, int minPrefixLength) {
        return entry(destination, priority, Rule.Action.LOOKUP, selectors, minPrefixLength);
    }

    private static RuleEntry drop(IpPrefix destination, int priority, Selectors selectors) {
        return entry(destination, priority, Rule.Action.BLACKHOLE, selectors, 0);
    }

    private static RuleEntry entry(
            IpPrefix destination,
            int priority,
            Rule.Action action,
            Selectors selectors,
            int minPrefixLength) {
        Rule rule =
                new Rule(
                        Family.of(destination), priority, action, RtnetlinkConstants.RT_TABLE_MAIN);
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
                        .reduce(Rule.MAIN_PRIORITY, Math::min)
                - 1;
    }

    /// Whether a rule's destination is wider than a prefix, as that of a VPN's rule is.
    private static boolean isGeneral(RuleEntry entry, List<IpPrefix> prefixes) {
        return prefixes.stream()
                .anyMatch(
                        it -> entry.destination().contains(it) && !entry.destination().equals(it));
    }
}
