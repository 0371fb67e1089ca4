// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.HostNetwork;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Builds the [TableContent] in the syntax that every nft since 0.9.8 accepts.
///
/// - Each name starts with `wr_`. Identifiers cannot be quoted, and new releases add keywords.
/// - There are no maps, sets of single values use `typeof`, and concatenations use `type`. If nft
///   1.1.3 writes any other form, an older nft, as a container on the host's network may bring,
///   crashes when it lists the ruleset.
/// - A chain exists only if it has a rule.
final class NftScript {
    /// The base chains. `EARLY` and `LATE` ones run before and after the host's own filters.
    enum Hook {
        /// After defragmentation, but before conntrack and DNAT: a packet for a published port is
        /// still addressed to the host. Also before the host's `raw` chains: see [FailClosedRules].
        PREROUTING("filter hook prerouting priority -390"),
        /// Before Docker's.
        DESTINATION_NAT("nat hook prerouting priority -110"),
        /// After destination NAT and after the chains in which other programs set marks, but before
        /// firewalld's reverse path filter at priority 10.
        MARKING("filter hook prerouting priority 5"),
        /// After all destination NAT. A `nat` chain sees only the first packet of a connection.
        NEW_CONNECTION("nat hook prerouting priority 100"),
        EARLY_INPUT("filter hook input priority -1000"),
        LATE_INPUT("filter hook input priority 1000"),
        /// Takes the rules of both input chains on a host without input filters. It runs before
        /// IPVS, at priority 98, can take a container's packet. An early rule that accepts a packet
        /// also skips the late rules here, so it must not match probes or other agents' packets.
        INPUT("filter hook input priority 90"),
        EARLY_FORWARD("filter hook forward priority -1000"),
        LATE_FORWARD("filter hook forward priority 1000"),
        /// Before conntrack.
        EARLY_OUTPUT("filter hook output priority -300"),
        /// Before Docker's.
        OUTPUT_NAT("nat hook output priority -110"),
        /// Like [#NEW_CONNECTION], for the connections of this host.
        NEW_OWN_CONNECTION("nat hook output priority 100"),
        LATE_OUTPUT("filter hook output priority 1000"),
        SOURCE_NAT("nat hook postrouting priority 100"),
        /// After source NAT: masqueraded packets and replies from published ports no longer carry
        /// overlay addresses. Also after any chain that may overwrite the mark of
        /// [FailClosedRules].
        POSTROUTING("filter hook postrouting priority 2000000000");

        private final String type;

        Hook(String type) {
            this.type = type;
        }

        String chain() {
            return "wr_" + name().toLowerCase(Locale.ROOT);
        }
    }

    /// Deletes the table if it exists. `delete` alone fails if it does not.
    static final String DELETE =
            "table inet %1$s\ndelete table inet %1$s\n".formatted(NftRuleset.TABLE);

    /// How many bits of an address each level of a search tree decides. The kernel limits the
    /// nesting of chains to 16.
    private static final int BITS_PER_LEVEL = 3;

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");

    private final Map<String, String> variables;
    private final HostFilters host;
    private final SequencedMap<String, Long> counters = new LinkedHashMap<>();
    private final SequencedMap<String, TableContent.Elements> sets = new LinkedHashMap<>();
    private final SequencedMap<String, TableContent.Chain> chains = new LinkedHashMap<>();

    /// @param variables what replaces each `$name` in rules
    NftScript(Map<String, String> variables, HostFilters host) {
        this.variables = variables;
        this.host = host;
    }

    HostFilters host() {
        return host;
    }

    /// An interface name as a string literal.
    static String quote(String link) {
        if (!HostNetwork.isPlainName(link)) {
            throw new IllegalArgumentException("nft cannot match the interface name " + link);
        }
        return '"' + link + '"';
    }

    /// The keyword that matches addresses of the prefix's IP version.
    static String family(IpPrefix prefix) {
        return prefix.address().isV4() ? "ip" : "ip6";
    }

    void counter(String name) {
        counter(name, 0);
    }

    void counter(String name, long packets) {
        counters.put(name, packets);
    }

    /// Adds a search tree that goes to the chain for a packet's address, in place of a verdict map.
    /// The tree branches on the bits of the addresses, so a further address changes few chains.
    ///
    /// @param root also starts the names of the tree's other chains
    /// @param field such as `ip saddr`
    /// @param chains not empty; the addresses differ only in their low 32 bits
    /// @param otherwise the verdict for any other address
    void search(String root, String field, Map<IpAddress, String> chains, String otherwise) {
        new Search(root, field, chains, otherwise)
                .addNode(root, chains.keySet().stream().sorted().toList());
    }

    private final class Search {
        private final String root;
        private final String field;
        private final Map<IpAddress, String> leaves;
        private final String otherwise;

        Search(String root, String field, Map<IpAddress, String> leaves, String otherwise) {
            this.root = root;
            this.field = field;
            this.leaves = leaves;
            this.otherwise = otherwise;
        }

        void addNode(String chain, List<IpAddress> sorted) {
            long differing = sorted.getFirst().low() ^ sorted.getLast().low();
            int highestBit = Long.SIZE - 1 - Long.numberOfLeadingZeros(differing | 1);
            long mask = (1L << (highestBit / BITS_PER_LEVEL * BITS_PER_LEVEL)) - 1;
            // By the last address of each branch's range.
            SequencedMap<IpAddress, List<IpAddress>> branches = new LinkedHashMap<>();
            for (IpAddress each : sorted) {
                branches.computeIfAbsent(
                                new IpAddress(each.bits(), each.high(), each.low() | mask),
                                _ -> new ArrayList<>())
                        .add(each);
            }
            branches.forEach(
                    (last, members) -> {
                        if (members.size() == 1) {
                            add(
                                    chain,
                                    field
                                            + " "
                                            + members.getFirst()
                                            + " goto "
                                            + leaves.get(members.getFirst()));
                        } else {
                            String branch =
                                    root
                                            + Integer.toHexString((int) last.low())
                                            + "_"
                                            + Long.bitCount(mask);
                            add(chain, field + " <= " + last + " goto " + branch);
                            addNode(branch, members);
                        }
                    });
            add(chain, otherwise);
        }
    }

    /// @param type with its keyword, `type` or `typeof`
    void set(String name, String type, Stream<?> elements) {
        sets.put(name, new TableContent.Elements(type, texts(elements), false));
    }

    /// Like [#set], for a set whose elements only admit packets.
    void admittingSet(String name, String type, Stream<?> elements) {
        sets.put(name, new TableContent.Elements(type, texts(elements), true));
    }

    private static SequencedSet<String> texts(Stream<?> elements) {
        return elements.map(String::valueOf).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /// Appends rules, one per line, to a base chain.
    void add(Hook wanted, String rules) {
        boolean merged = !host.input() && (wanted == Hook.EARLY_INPUT || wanted == Hook.LATE_INPUT);
        Hook hook = merged ? Hook.INPUT : wanted;
        add(hook.chain(), hook.type, rules);
    }

    /// Appends rules, one per line, to a regular chain.
    void add(String chain, String rules) {
        add(chain, null, rules);
    }

    private void add(String chain, @Nullable String hook, String rules) {
        List<String> all =
                chains.computeIfAbsent(chain, _ -> new TableContent.Chain(hook, new ArrayList<>()))
                        .rules();
        String text =
                rules.contains("$")
                        ? VARIABLE.matcher(rules)
                                .replaceAll(
                                        match -> Matcher.quoteReplacement(value(match.group(1))))
                        : rules;
        if (text.contains("\n")) {
            text.lines().forEach(all::add);
        } else if (!text.isEmpty()) { // most rules, of which there may be 100,000
            all.add(text);
        }
    }

    private String value(String variable) {
        return Objects.requireNonNull(variables.get(variable), variable);
    }

    /// Moves a base chain, if it has rules, to the start of the table.
    void moveFirst(Hook hook) {
        TableContent.Chain chain = chains.get(hook.chain());
        if (chain != null) {
            chains.putFirst(hook.chain(), chain);
        }
    }

    /// Add nothing afterwards.
    TableContent content() {
        return new TableContent(counters, sets, chains);
    }
}
