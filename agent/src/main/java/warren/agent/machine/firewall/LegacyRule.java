// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import warren.linux.ruleset.Field;
import warren.linux.ruleset.FilterRule;
import warren.linux.ruleset.Match;
import warren.linux.ruleset.Range;
import warren.linux.ruleset.Verdict;
import warren.linux.ruleset.Xtables;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Parses a rule as `iptables -S` prints it. An unknown option may match any packet, and an unknown
/// target may drop it. Single use.
final class LegacyRule {
    private static final Pattern WORD = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\S+");

    /// iptables prints the names of `/etc/protocols`.
    private static final Map<String, Integer> PROTOCOLS =
            Map.of(
                    "icmp",
                    1,
                    "igmp",
                    2,
                    "tcp",
                    6,
                    "udp",
                    17,
                    "gre",
                    47,
                    "esp",
                    50,
                    "ah",
                    51,
                    "ipv6-icmp",
                    58,
                    "vrrp",
                    112,
                    "sctp",
                    132);

    /// The extensions that test nothing beyond their options.
    private static final Set<String> PARSED =
            Set.of("comment", "tcp", "udp", "multiport", "iprange", "addrtype");

    private final Deque<String> words;
    private final boolean ipv6;
    private final List<Match> matches = new ArrayList<>();

    /// The extension to which the next options belong.
    private String extension = "";

    private LegacyRule(Deque<String> words, boolean ipv6) {
        this.words = words;
        this.ipv6 = ipv6;
    }

    /// @param text what follows `-A CHAIN`
    /// @param chains the names of the table's chains
    static FilterRule parse(String text, boolean ipv6, Set<String> chains) {
        Deque<String> words = new ArrayDeque<>();
        for (Matcher each = WORD.matcher(text); each.find(); ) {
            String word = each.group();
            if (word.startsWith("\"") && (word.length() == 1 || !word.endsWith("\""))) {
                return FilterRule.UNREADABLE; // as when a comment contains a line break
            }
            words.add(word);
        }
        return new LegacyRule(words, ipv6).read(chains);
    }

    private FilterRule read(Set<String> chains) {
        while (!words.isEmpty()) {
            String word = next();
            if (word.equals("-j") || word.equals("-g")) {
                return new FilterRule(matches, verdict(word.equals("-g"), next(), chains));
            }
            boolean negated = word.equals("!");
            addOption(negated ? next() : word, negated);
        }
        return new FilterRule(matches, Verdict.CONTINUE);
    }

    private String next() {
        return Objects.requireNonNullElse(words.poll(), "");
    }

    private static Verdict verdict(boolean isGoto, String target, Set<String> chains) {
        if (chains.contains(target)) {
            return new Verdict(isGoto ? Verdict.Kind.GOTO : Verdict.Kind.JUMP, target);
        }
        return switch (target) {
            case "ACCEPT" -> Verdict.ACCEPT;
            case "RETURN" -> Verdict.RETURN;
            default -> Xtables.verdict(target);
        };
    }

    private void addOption(String option, boolean negated) {
        Field source = ipv6 ? Field.IPV6_SOURCE : Field.IPV4_SOURCE;
        Field destination = ipv6 ? Field.IPV6_DESTINATION : Field.IPV4_DESTINATION;
        switch (option) {
            case "-s", "--src-range" -> add(source, negated, LegacyRule::addresses);
            case "-d", "--dst-range" -> add(destination, negated, LegacyRule::addresses);
            case "-i" -> add(Field.INPUT_LINK, negated, LegacyRule::links);
            case "-o" -> add(Field.OUTPUT_LINK, negated, LegacyRule::links);
            case "-p" -> add(Field.PROTOCOL, negated, LegacyRule::protocol);
            case "--sport", "--sports" -> add(Field.SOURCE_PORT, negated, LegacyRule::ports);
            case "--dport", "--dports" -> add(Field.DESTINATION_PORT, negated, LegacyRule::ports);
            case "--comment" -> words.poll();
            case "-m" -> {
                extension = next();
                if (!PARSED.contains(extension)) {
                    matches.add(Xtables.unknown(extension));
                }
            }
            case String _ when option.equals("--dst-type") && isLastValue("LOCAL") -> {
                words.poll();
                matches.add(Match.of(Field.LOCAL_DESTINATION, Range.of(1), negated));
            }
            default -> matches.add(Xtables.unknown(extension));
        }
    }

    /// Whether the next word is `value`, and no option such as `--limit-iface-in` qualifies it.
    private boolean isLastValue(String value) {
        return value.equals(words.peek())
                && words.stream().skip(1).limit(1).noneMatch(it -> it.startsWith("--"));
    }

    private void add(Field field, boolean negated, Function<String, List<Range>> parser) {
        try {
            matches.add(new Match(field, parser.apply(next()), negated));
        } catch (IllegalArgumentException _) { // such as a netmask that is not a prefix
            matches.add(Match.unknown(field));
        }
    }

    private static List<Range> addresses(String text) {
        String[] ends = text.split("-", 2);
        return List.of(
                ends.length == 1
                        ? Range.of(IpPrefix.parse(text))
                        : Range.of(
                                IpAddress.parse(ends[0]).toBytes(),
                                IpAddress.parse(ends[1]).toBytes()));
    }

    private static List<Range> links(String name) {
        return List.of(
                name.endsWith("+")
                        ? Range.links(name.substring(0, name.length() - 1))
                        : Range.link(name));
    }

    private static List<Range> protocol(String name) {
        Integer known = PROTOCOLS.get(name);
        return List.of(Range.of(known != null ? known : Integer.parseInt(name)));
    }

    private static List<Range> ports(String list) {
        List<Range> ports = new ArrayList<>();
        for (String item : list.split(",", -1)) {
            String[] ends = item.split(":", 2);
            ports.add(Range.of(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1])));
        }
        return ports;
    }
}
