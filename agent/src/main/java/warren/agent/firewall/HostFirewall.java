// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.IpPrefix;

/// Lets the overlay network through the host's own packet filters. Docker has the chain FORWARD of
/// iptables drop all that it does not know, and no other table can override that. Which packets may
/// come and go at all is up to the [NftTable]. Confined to the reconcile loop, except for the
/// static methods.
public final class HostFirewall {

    /// What FORWARD leads to since the last look; null where that is not certain.
    private @Nullable List<String> rules;

    /// The rules, as `iptables -S` prints them. From a container to one of another engine's bridges
    /// that engine's rules decide: it publishes some ports there, and keeps the others shut.
    ///
    /// @param containers the beginning of the names of containers' links
    /// @param bridges of other engines
    public static List<String> rules(String tunnel, String containers, List<String> bridges) {
        String start = "-A " + Iptables.CHAIN;
        List<String> rules = new ArrayList<>();
        rules.add(start + " -o " + tunnel + " -j ACCEPT");
        rules.add(start + " -o " + containers + "+ -j ACCEPT");
        bridges.forEach(bridge -> rules.add(start + " -o " + bridge + " -j RETURN"));
        rules.add(start + " -i " + tunnel + " -j ACCEPT");
        rules.add(start + " -i " + containers + "+ -j ACCEPT");
        return rules;
    }

    /// To be called where somebody may have changed nftables since the last look.
    void invalidate() {
        rules = null;
    }

    /// Makes the rules hold where the host has any for forwarded packets. Returns at once where
    /// they do.
    void open(List<String> wanted) throws IOException {
        if (wanted.equals(rules)) {
            return;
        }
        rules = null;
        for (Iptables each : Iptables.present()) {
            each.set(wanted);
        }
        rules = wanted;
    }

    /// Whether the rules hold in legacy iptables, whose changes nobody is told of: a process of a
    /// few milliseconds where the host has such tables, else nothing.
    boolean isInstalledInLegacy() {
        try {
            for (Iptables each : Iptables.legacy()) {
                if (rules == null || !each.holds(rules)) {
                    rules = null;
                }
            }
        } catch (IOException _) {
            rules = null; // the next pass says why
        }
        return rules != null;
    }

    /// Takes them away.
    static void remove() throws IOException {
        for (Iptables each : Iptables.present()) {
            each.remove();
        }
    }

    /// Admits gossip, diagnostics and probes. [SpoofingRules] confines node addresses to the
    /// tunnel.
    static List<String> nodeRules(IpPrefix nodes) {
        List<String> ports =
                List.of(
                        CounterPair.AGENT_PORTS.replace('-', ':'),
                        String.valueOf(NftRuleset.INSIDE_PORT));
        List<String> rules = new ArrayList<>();
        for (String chain : List.of(Iptables.NODES_CHAIN, Iptables.NODES_OUT_CHAIN)) {
            for (String port : ports) {
                rules.add(
                        "-A %s -s %2$s -d %2$s -p udp -m udp --dport %3$s -j ACCEPT"
                                .formatted(chain, nodes, port));
            }
        }
        return rules;
    }
}
