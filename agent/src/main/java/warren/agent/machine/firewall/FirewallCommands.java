// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.agent.base.problem.FirewallText;
import warren.linux.netfilter.NftChain;

/// Writes the shell command that makes this host's firewalls accept some traffic. The counters do
/// not show which firewall drops it, so the command covers each that could.
///
/// @param chains all chains in nftables
/// @param legacy the tables of legacy iptables
record FirewallCommands(List<NftChain> chains, List<Iptables> legacy) {
    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_][\\w./-]*");

    /// Other programs' base chains that see the traffic.
    List<NftChain> suspects(AcceptRule wanted) {
        List<NftChain> all =
                chains.stream()
                        .filter(chain -> wanted.hook().equals(chain.filterHook()))
                        .filter(chain -> !chain.table().equals(NftRuleset.TABLE))
                        .filter(chain -> matches(wanted, chain.family()).findAny().isPresent())
                        .toList();
        List<NftChain> likely = all.stream().filter(FirewallCommands::isLikelyToDrop).toList();
        return likely.isEmpty() ? all : likely;
    }

    /// Warren's rules come first in FORWARD, and iptables' other tables rarely filter.
    private static boolean isLikelyToDrop(NftChain chain) {
        return !isIptables(chain)
                || (chain.table().equals("filter") && !chain.name().equals("FORWARD"));
    }

    /// Empty if no command is known.
    String command(AcceptRule wanted) {
        Set<String> all = new LinkedHashSet<>();
        suspects(wanted).forEach(chain -> commands(wanted, chain).forEach(all::add));
        if (!wanted.hook().equals("forward")) {
            for (Iptables table : legacy) {
                matches(wanted, table.family())
                        .forEach(match -> all.add(insert(table.program(), wanted, match)));
            }
        }
        return String.join(" && ", all);
    }

    /// Whether the command changes only firewalld's default zone.
    boolean usesDefaultZone(AcceptRule wanted) {
        String options = wanted.firewalld();
        return options != null
                && !options.startsWith("--zone=")
                && suspects(wanted).stream().anyMatch(chain -> chain.table().equals("firewalld"));
    }

    private Stream<String> commands(AcceptRule wanted, NftChain chain) {
        if (chain.table().equals("firewalld")) {
            return Stream.ofNullable(wanted.firewalld()).map(FirewallText::firewalld);
        }
        if (!IDENTIFIER.matcher(chain.table()).matches()
                || !IDENTIFIER.matcher(chain.name()).matches()) {
            return Stream.empty();
        }
        if (isIptables(chain)) {
            return matches(wanted, chain.family()).map(match -> iptables(wanted, chain, match));
        }
        return Stream.of(
                matches(wanted, chain.family())
                        .map(match -> "insert rule " + name(chain) + " " + match.nft() + " accept")
                        .collect(Collectors.joining("; ", "nft '", "'")));
    }

    private String iptables(AcceptRule wanted, NftChain chain, AcceptRule.Match match) {
        String program = chain.family() + (legacy.isEmpty() ? "tables" : "tables-nft");
        if (!chain.table().equals("filter")) {
            return insert(program + " -t " + chain.table(), wanted, match);
        }
        // `ufw disable` deletes this chain but leaves others behind.
        String marker = chain.family().equals("ip6") ? "ufw6-user-input" : "ufw-user-input";
        boolean ufw = chains.stream().anyMatch(it -> it.name().equals(marker));
        return ufw && match.ufw() != null
                ? FirewallText.ufw(match.ufw())
                : insert(program, wanted, match);
    }

    private static String insert(String program, AcceptRule wanted, AcceptRule.Match match) {
        return "%s -I %s %s -j ACCEPT"
                .formatted(program, wanted.hook().toUpperCase(Locale.ROOT), match.iptables());
    }

    private static Stream<AcceptRule.Match> matches(AcceptRule wanted, String family) {
        return wanted.matches().stream().filter(match -> match.appliesTo(family));
    }

    private static boolean isIptables(NftChain chain) {
        return !chain.family().equals("inet")
                && Set.of("filter", "mangle", "raw", "security").contains(chain.table())
                && Set.of("INPUT", "OUTPUT", "FORWARD").contains(chain.name());
    }

    static String name(NftChain chain) {
        return chain.family() + " " + chain.table() + " " + chain.name();
    }

    /// Whether part of a [#command] is not saved.
    static boolean isTemporary(String command) {
        return command.matches("(.* && )?(nft|ip6?tables).*");
    }
}
