// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.process.Tool;
import warren.linux.netfilter.NftChain;
import warren.linux.netfilter.NftChanges;
import warren.linux.netfilter.Nftables;

/// The table `filter` of one flavour of iptables and one address family. Immutable.
///
/// @param program `iptables-nft`, `ip6tables-legacy` and so on; `PROGRAM-restore` writes
record Iptables(String program) {
    private static final Logger LOG = System.getLogger(Iptables.class.getName());

    static final String CHAIN = "WARREN";
    static final String NODES_CHAIN = CHAIN + "-NODES";
    static final String NODES_OUT_CHAIN = NODES_CHAIN + "-OUT";

    private static final Pattern WORD_WITH_QUOTE = Pattern.compile("\\S*\"\\S*");

    /// A built-in chain and the Warren chain that its first rule jumps to. The jump is needed only
    /// if the built-in chain has rules or a DROP policy.
    private record Hook(String builtIn, String ours) {
        String jump() {
            return "-A " + builtIn + " -j " + ours;
        }

        boolean involves(String chain) {
            return chain.equals(builtIn) || chain.equals(ours);
        }
    }

    private static final Hook FORWARD = new Hook("FORWARD", CHAIN);
    private static final Hook INPUT = new Hook("INPUT", CHAIN + "-DNS");
    private static final Hook INPUT6 = new Hook("INPUT", NODES_CHAIN);
    private static final Hook OUTPUT6 = new Hook("OUTPUT", NODES_OUT_CHAIN);

    /// Containers may query this node's resolver. [SpoofingRules] drops queries from elsewhere.
    private static final List<String> DNS_RULES = dnsRules(ContainerDnsRules.DNS_PORT);

    static final Iptables LEGACY = new Iptables("iptables-legacy");
    static final Iptables LEGACY_IPV6 = new Iptables("ip6tables-legacy");

    /// The rules that admit queries to a port of this node's resolver.
    static List<String> dnsRules(int port) {
        return List.of(dnsRule("udp", port), dnsRule("tcp", port));
    }

    /// The rule that admits an exposed machine's packets, in case that machine is this host.
    static String forwarderRule(NftRuleset.Forwarder forwarder) {
        return "-A %s -d %s/32 -i %s -j ACCEPT"
                .formatted(INPUT.ours, forwarder.target(), forwarder.link());
    }

    private static String dnsRule(String protocol, int port) {
        return "-A %s -d %s/32 -p %3$s -m %3$s --dport %4$d -j ACCEPT"
                .formatted(INPUT.ours, NodeNetwork.GATEWAY_IPV4, protocol, port);
    }

    /// The tables that exist on this host.
    static List<Iptables> present() throws IOException {
        List<Iptables> all = new ArrayList<>(legacy());
        for (Iptables table :
                List.of(new Iptables("iptables-nft"), new Iptables("ip6tables-nft"))) {
            // A hand-written nftables table may be called `filter` too, on a host without iptables.
            if (!table.nftChains().isEmpty()) {
                all.add(table);
            }
        }
        return all;
    }

    /// Whether a change in nftables can remove Warren's rules from iptables, or make them
    /// necessary.
    static boolean dependsOn(NftChanges.Place place) {
        return place.table().equals("filter")
                && Stream.of(FORWARD, INPUT, INPUT6, OUTPUT6)
                        .anyMatch(it -> it.involves(place.chain()));
    }

    /// `ip` or `ip6`, as in nftables.
    String family() {
        return program.startsWith("ip6") ? "ip6" : "ip";
    }

    private List<Hook> hooks() {
        return family().equals("ip6") ? List.of(FORWARD, INPUT6, OUTPUT6) : List.of(FORWARD, INPUT);
    }

    /// Which of the chains that matter here exist in the nftables backend.
    private List<String> nftChains() throws IOException {
        try (Nftables nftables = Nftables.open()) {
            return nftables.chains().stream()
                    .filter(chain -> chain.family().equals(family()))
                    .filter(chain -> chain.table().equals("filter"))
                    .map(NftChain::name)
                    .filter(name -> hooks().stream().anyMatch(hook -> hook.involves(name)))
                    .toList();
        }
    }

    static List<Iptables> legacy() throws IOException {
        List<Iptables> all = new ArrayList<>();
        for (Iptables each : List.of(LEGACY, LEGACY_IPV6)) {
            if (each.legacyTables().contains("filter")) {
                all.add(each);
            }
        }
        return all;
    }

    /// The names of this family's legacy tables. The file comes from the module `ip_tables` or
    /// `ip6_tables`.
    List<String> legacyTables() throws IOException {
        Path file = Path.of("/proc/thread-self/net/" + family() + "_tables_names");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /// The rules of any table, as `iptables -S` prints them.
    String listTable(String table) throws IOException {
        return Tool.run("", executable(), "-w", "-t", table, "-S");
    }

    /// The rules that belong in the hook's Warren chain.
    private static List<String> wanted(Hook hook, List<String> all) {
        List<String> rules = new ArrayList<>(hook.equals(INPUT) ? DNS_RULES : List.of());
        rules.addAll(startingWith(all, "-A " + hook.ours + " "));
        return rules;
    }

    /// Whether each built-in chain that filters jumps first to a Warren chain with these rules.
    ///
    /// @param rules of all of Warren's chains, except [#DNS_RULES]
    boolean isInstalled(List<String> rules) throws IOException {
        List<String> listed = list();
        return hooks().stream().allMatch(hook -> isInstalled(hook, wanted(hook, rules), listed));
    }

    private static boolean isInstalled(Hook hook, List<String> rules, List<String> listed) {
        List<String> present = startingWith(listed, "-A " + hook.builtIn + " ");
        if (present.isEmpty() && !listed.contains("-P " + hook.builtIn + " DROP")) {
            return true;
        }
        return present.indexOf(hook.jump()) == 0
                && present.lastIndexOf(hook.jump()) == 0
                && startingWith(listed, "-A " + hook.ours + " ").equals(rules);
    }

    /// Installs the missing or outdated chains and jumps in one transaction.
    ///
    /// @param all the rules, as `iptables -S` prints them
    void set(List<String> all) throws IOException {
        List<String> listed = list();
        List<String> chains = new ArrayList<>();
        List<String> script = new ArrayList<>();
        for (Hook hook : hooks()) {
            List<String> rules = wanted(hook, all);
            if (!isInstalled(hook, rules, listed)) {
                chains.add(":" + hook.ours + " - [0:0]");
                script.addAll(deleteJumps(hook, listed));
                script.add("-I " + hook.builtIn + " 1 -j " + hook.ours);
                script.addAll(rules);
            }
        }
        if (!script.isEmpty()) {
            chains.addAll(script);
            restore(chains);
        }
    }

    void remove() throws IOException {
        List<String> listed = list();
        List<String> script = new ArrayList<>();
        for (Hook hook : List.of(FORWARD, INPUT, INPUT6, OUTPUT6)) {
            if (listed.contains("-N " + hook.ours)) {
                script.addAll(deleteJumps(hook, listed));
                script.add("-F " + hook.ours);
                script.add("-X " + hook.ours);
            }
        }
        if (!script.isEmpty()) {
            restore(script);
        }
    }

    private static List<String> deleteJumps(Hook hook, List<String> listed) {
        return Collections.nCopies(
                Collections.frequency(listed, hook.jump()), hook.jump().replaceFirst("-A", "-D"));
    }

    /// The rules of the chains that matter here. iptables-nft cannot list a table in which any
    /// chain has a native nftables rule, as Tailscale writes them, so it is then listed chain by
    /// chain. An unreadable chain is left alone, and [DropMonitor] reports if it drops packets.
    private List<String> list() throws IOException {
        try {
            return Tool.run("", executable(), "-w", "-S").lines().toList();
        } catch (Tool.ExitException e) {
            if (!program.endsWith("-nft")) {
                throw e;
            }
        }
        List<String> rules = new ArrayList<>();
        for (String chain : nftChains()) {
            try {
                Tool.run("", executable(), "-w", "-S", chain).lines().forEach(rules::add);
            } catch (Tool.ExitException e) {
                LOG.log(Level.DEBUG, "cannot list chain={0} reason={1}", chain, e.getMessage());
            }
        }
        return rules;
    }

    private static List<String> startingWith(List<String> listed, String start) {
        return listed.stream().filter(line -> line.startsWith(start)).toList();
    }

    private void restore(List<String> script) throws IOException {
        String text = "*filter\n" + String.join("\n", script) + "\nCOMMIT\n";
        Tool.run(quoted(text), executable() + "-restore", "-w", "--noflush");
    }

    /// Interface names may contain quotes, which `iptables -S` prints as they are.
    private static String quoted(String script) {
        return WORD_WITH_QUOTE
                .matcher(script)
                .replaceAll(
                        word ->
                                Matcher.quoteReplacement(
                                        '"' + word.group().replaceAll("[\"\\\\]", "\\\\$0") + '"'));
    }

    /// Distributions that ship one backend may install it only under the plain name.
    private String executable() throws IOException {
        String plain = program.substring(0, program.indexOf('-'));
        Path file = Tool.find(program) == null ? Tool.find(plain) : null;
        if (file == null) {
            return program;
        }
        boolean isNft = file.toRealPath().endsWith("xtables-nft-multi");
        return isNft == program.endsWith("-nft") ? plain : program;
    }
}
