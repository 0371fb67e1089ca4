// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import warren.linux.ruleset.BaseChain;
import warren.linux.ruleset.FilterRule;

/// A table of legacy iptables, parsed from the output of `iptables -S`. Confined to one thread.
final class LegacyTable implements ChainWalk.Table {
    private final boolean ipv6;
    private final List<BaseChain> baseChains = new ArrayList<>();

    /// The unparsed rules of each chain.
    private final Map<String, List<String>> lines = new HashMap<>();

    private final Map<String, List<FilterRule>> parsed = new HashMap<>();

    /// @param family `ip` or `ip6`
    LegacyTable(String family, String table, String listing) {
        this.ipv6 = family.equals("ip6");
        for (String line : listing.lines().toList()) {
            String[] words = line.split(" ", 3);
            if (words.length < 2 || !Set.of("-P", "-N", "-A").contains(words[0])) {
                continue;
            }
            String chain = words[1];
            String rest = words.length == 3 ? words[2] : "";
            List<String> rules = lines.computeIfAbsent(chain, _ -> new ArrayList<>());
            if (words[0].equals("-A")) {
                rules.add(rest);
            } else if (words[0].equals("-P")) {
                String hook = chain.toLowerCase(Locale.ROOT);
                baseChains.add(
                        new BaseChain(
                                family, table, chain, hook, List.of(), !rest.equals("ACCEPT")));
            }
        }
    }

    List<BaseChain> baseChains() {
        return baseChains;
    }

    @Override
    public List<FilterRule> rules(String chain) {
        return parsed.computeIfAbsent(
                chain,
                _ ->
                        lines.getOrDefault(chain, List.of()).stream()
                                .map(line -> LegacyRule.parse(line, ipv6, lines.keySet()))
                                .toList());
    }
}
