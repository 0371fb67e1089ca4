// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The counters, sets and chains of Warren's table, each by its name. Immutable.
///
/// @param counters the initial number of packets
record TableContent(
        SequencedMap<String, Long> counters,
        SequencedMap<String, Elements> sets,
        SequencedMap<String, Chain> chains) {
    private static final String TABLE = "inet " + NftRuleset.TABLE;
    private static final Pattern SET_REFERENCE = Pattern.compile("@(wr_\\w+)");

    /// Ends the second name of a set; see [#following].
    private static final String ALTERNATE = "_alt";

    /// @param type with its keyword, `type` or `typeof`
    /// @param onlyAdmits whether a lookup that misses an element can at worst drop a packet
    record Elements(String type, SequencedSet<String> all, boolean onlyAdmits) {
        String declaration() {
            String content = all.isEmpty() ? "" : " elements = { " + String.join(", ", all) + " };";
            return "{ " + type + ";" + content + " }";
        }

        /// A set that loses an element is flushed and filled again, because for `add element` and
        /// `delete element` nft first reads the sets of all other tables, which may hold large
        /// blocklists.
        ///
        /// @param loaded null if the set is new
        /// @param referenced the sets that the script's rules use. Older versions of nft know only
        ///     the sets that a script declares
        String changesFrom(@Nullable Elements loaded, String name, Set<String> referenced) {
            if (loaded == null) {
                return add(name);
            }
            if (!all.containsAll(loaded.all)) {
                return command("flush set", name) + add(name);
            }
            if (all.size() == loaded.all.size() && !referenced.contains(name)) {
                return "";
            }
            SequencedSet<String> added = new LinkedHashSet<>(all);
            added.removeIf(loaded.all::contains);
            return new Elements(type, added, onlyAdmits).add(name);
        }

        /// After `flush set`, nft 0.9.8 crashes on a new set inside a table's braces.
        private String add(String name) {
            return command("add set", name + " " + declaration());
        }
    }

    /// @param hook the type, hook and priority of a base chain; null for a regular chain
    record Chain(@Nullable String hook, List<String> rules) {
        private boolean uses(List<String> references) {
            for (String reference : references) {
                if (rules.stream().anyMatch(it -> it.contains(reference))) {
                    return true;
                }
            }
            return false;
        }

        private Chain withAlternates(Set<String> sets) {
            Function<MatchResult, String> reference =
                    it -> it.group() + (sets.contains(it.group(1)) ? ALTERNATE : "");
            return new Chain(
                    hook,
                    rules.stream()
                            .map(it -> SET_REFERENCE.matcher(it).replaceAll(reference))
                            .toList());
        }
    }

    /// This table with each rule of one chain rewritten, if it has that chain.
    TableContent withRules(String chain, UnaryOperator<String> rewrite) {
        SequencedMap<String, Chain> changed = new LinkedHashMap<>(chains);
        changed.computeIfPresent(
                chain, (_, it) -> new Chain(it.hook, it.rules.stream().map(rewrite).toList()));
        return new TableContent(counters, sets, changed);
    }

    /// The script that replaces the whole table, in one transaction.
    String replacement() {
        return NftScript.DELETE + text();
    }

    /// Creates the table, or adds to the table that is loaded.
    private String text() {
        StringBuilder text = new StringBuilder("table " + TABLE + " {\n");
        counters.forEach(
                (name, packets) -> {
                    String value = packets == 0 ? "" : "packets " + packets + " bytes 0; ";
                    text.append("\tcounter " + name + " { " + value + "}\n");
                });
        sets.forEach((name, set) -> text.append("\tset " + name + " " + set.declaration() + "\n"));
        chains.forEach(
                (name, chain) -> {
                    text.append("\tchain " + name + " {\n");
                    if (chain.hook != null) {
                        text.append("\t\ttype " + chain.hook + "; policy accept;\n");
                    }
                    chain.rules.forEach(rule -> text.append("\t\t").append(rule).append('\n'));
                    text.append("\t}\n");
                });
        return text.append("}\n").toString();
    }

    /// This table with the names that its sets must have to replace the `loaded` table in place.
    ///
    /// Before Linux 6.17, a packet can miss an element of a set that is being flushed and filled
    /// again, and so pass a rule that should drop it. A set that loses an element therefore
    /// alternates between two names, because replacing the rules that use it is atomic. That would
    /// cost too much for the clients of a name, which every protected container's chain may use.
    TableContent following(TableContent loaded) {
        SequencedMap<String, Elements> renamed = new LinkedHashMap<>();
        Set<String> alternated = new HashSet<>();
        sets.forEach(
                (name, set) -> {
                    boolean wasAlternate = loaded.sets.containsKey(name + ALTERNATE);
                    Elements before = loaded.sets.get(wasAlternate ? name + ALTERNATE : name);
                    boolean switches =
                            before != null && !set.onlyAdmits && !set.all.containsAll(before.all);
                    if (wasAlternate != switches) {
                        alternated.add(name);
                    }
                    renamed.put(alternated.contains(name) ? name + ALTERNATE : name, set);
                });
        List<String> references = alternated.stream().map(it -> "@" + it).toList();
        SequencedMap<String, Chain> adjusted = new LinkedHashMap<>(chains);
        adjusted.replaceAll(
                (_, chain) -> chain.uses(references) ? chain.withAlternates(alternated) : chain);
        return new TableContent(counters, renamed, adjusted);
    }

    /// The script that turns the `loaded` table into this one, in one transaction. It is empty if
    /// they are equal, and null if their base chains differ.
    @Nullable String changesFrom(TableContent loaded) {
        if (!hooks().equals(loaded.hooks())) {
            return null;
        }
        var written =
                new TableContent(
                        new LinkedHashMap<>(counters),
                        new LinkedHashMap<>(),
                        new LinkedHashMap<>(chains));
        written.counters.keySet().removeIf(loaded.counters::containsKey);
        StringBuilder script = new StringBuilder();
        loaded.chains.forEach(
                (name, before) -> {
                    if (!written.chains.remove(name, before)) {
                        script.append(command("flush chain", name));
                    }
                });
        Set<String> referenced = written.referencedSets();
        sets.forEach(
                (name, set) ->
                        script.append(set.changesFrom(loaded.sets.get(name), name, referenced)));
        if (!written.counters.isEmpty() || !written.chains.isEmpty()) {
            script.append(written.text());
        }
        return script
                + deletions("chain", loaded.chains, chains)
                + deletions("set", loaded.sets, sets)
                + deletions("counter", loaded.counters, counters);
    }

    private Set<String> hooks() {
        return chains.values().stream()
                .flatMap(it -> Stream.ofNullable(it.hook))
                .collect(Collectors.toSet());
    }

    private Set<String> referencedSets() {
        return chains.values().stream()
                .flatMap(it -> it.rules.stream())
                .flatMap(it -> SET_REFERENCE.matcher(it).results())
                .map(it -> it.group(1))
                .collect(Collectors.toSet());
    }

    private static String deletions(String kind, Map<String, ?> before, Map<String, ?> after) {
        return before.keySet().stream()
                .filter(it -> !after.containsKey(it))
                .map(it -> command("delete " + kind, it))
                .collect(Collectors.joining());
    }

    private static String command(String verb, String name) {
        return verb + " " + TABLE + " " + name + "\n";
    }
}
