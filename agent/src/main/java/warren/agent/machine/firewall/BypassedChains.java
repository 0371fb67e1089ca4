// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.linux.ruleset.BaseChain;
import warren.linux.ruleset.FilterRule;
import warren.linux.ruleset.RulesetReader;
import warren.linux.ruleset.Verdict;

/// Finds the chains of other programs that the fast path must not bypass, and keeps the result
/// until those programs change their rules. Confined to the reconcile loop.
final class BypassedChains {
    /// The tables of container engines. They filter their own bridges, and netavark also drops
    /// packets that conntrack calls invalid. The engines' rules in the tables of iptables name
    /// their own bridges and addresses, and so need no exception.
    private static final Set<String> ENGINES = Set.of("docker-bridges", "netavark");

    /// The first rule of iptables' FORWARD chain. Its target accepts all container traffic.
    private static final FilterRule OWN_JUMP =
            new FilterRule(List.of(), new Verdict(Verdict.Kind.JUMP, Iptables.CHAIN));

    /// Polls of legacy iptables pause for this multiple of their duration, which limits the share
    /// of time that a long blocklist can take.
    private static final int PAUSE_FACTOR = 10;

    private record Source(Iptables program, String table) {}

    /// What the results apply to; empty until the first [#find].
    private List<BypassedTraffic> traffic = List.of();

    // Null if they are unknown.
    private @Nullable List<BypassedChain> inNftables;
    private @Nullable List<BypassedChain> inLegacy;

    /// The text from which `inLegacy` was derived.
    private Map<Source, String> listings = Map.of();

    private long nextPollNanos = System.nanoTime();

    /// Call when another program may have changed nftables.
    void invalidate() {
        inNftables = null;
    }

    List<BypassedChain> find(List<BypassedTraffic> bypassed) throws IOException {
        if (!bypassed.equals(traffic)) {
            traffic = bypassed;
            inNftables = null;
            inLegacy = null;
        }
        if (inNftables == null) {
            inNftables = searchNftables();
        }
        if (inLegacy == null) {
            listings = listLegacy();
            inLegacy = searchLegacy();
        }
        return Stream.concat(inNftables.stream(), inLegacy.stream()).distinct().toList();
    }

    /// Returns whether a change in legacy iptables has changed the result of [#find].
    boolean pollLegacy() {
        long startNanos = System.nanoTime();
        List<BypassedChain> before = inLegacy;
        if (before == null || startNanos - nextPollNanos < 0) {
            return false;
        }
        try {
            Map<Source, String> now = listLegacy();
            if (!now.equals(listings)) {
                listings = now;
                inLegacy = searchLegacy();
            }
        } catch (IOException _) {
            inLegacy = null; // the next search reports the error
        }
        long endNanos = System.nanoTime();
        nextPollNanos = endNanos + PAUSE_FACTOR * (endNanos - startNanos);
        return !before.equals(inLegacy);
    }

    private List<BypassedChain> searchNftables() throws IOException {
        List<BypassedChain> found = new ArrayList<>();
        try (RulesetReader reader = RulesetReader.open()) {
            for (BaseChain base : reader.baseChains()) {
                boolean isOwn =
                        base.family().equals("inet") && base.table().equals(NftRuleset.TABLE);
                if (!isOwn && !ENGINES.contains(base.table())) {
                    search(base.family(), base, chain -> reader.rules(base, chain), found);
                }
            }
        }
        return found;
    }

    /// The table `nat` cannot drop packets, and `filter` matters only for VXLAN packets.
    private Map<Source, String> listLegacy() throws IOException {
        boolean vxlan = traffic.stream().anyMatch(BypassedTraffic::probed);
        Map<Source, String> all = new LinkedHashMap<>();
        for (Iptables program : List.of(Iptables.LEGACY, Iptables.LEGACY_IPV6)) {
            for (String table : program.legacyTables()) {
                boolean needsFilter = vxlan && program.equals(Iptables.LEGACY);
                if (!table.equals("nat") && (needsFilter || !table.equals("filter"))) {
                    all.put(new Source(program, table), program.listTable(table));
                }
            }
        }
        return all;
    }

    private List<BypassedChain> searchLegacy() throws IOException {
        List<BypassedChain> found = new ArrayList<>();
        for (Map.Entry<Source, String> listing : listings.entrySet()) {
            Source source = listing.getKey();
            var table = new LegacyTable(source.program.family(), source.table, listing.getValue());
            for (BaseChain base : table.baseChains()) {
                // HostFirewall keeps Warren's jump at the start of this chain.
                if (!(source.table.equals("filter") && base.hook().equals("forward"))) {
                    search(source.program.program(), base, table, found);
                }
            }
        }
        return found;
    }

    private void search(
            String owner, BaseChain base, ChainWalk.Table table, List<BypassedChain> found)
            throws IOException {
        if (base.hook().equals("forward")
                && !base.family().equals("bridge")
                && table.rules(base.name()).indexOf(OWN_JUMP) == 0) {
            return;
        }
        String chain = ChainWalk.findObstacle(base, table, traffic);
        if (chain != null) {
            found.add(new BypassedChain(base.hook(), owner + " " + base.table() + " " + chain));
        }
    }
}
