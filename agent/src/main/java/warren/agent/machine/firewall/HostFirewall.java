// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.IpPrefix;

/// Lets overlay traffic through the host's iptables rules. Docker sets the policy of FORWARD to
/// DROP, and no other table can override a drop. The actual filtering is left to the [NftTable].
/// Confined to the reconcile loop, except for the static methods.
public final class HostFirewall {

    /// The rules that were installed at the last check; null if that is unknown.
    private @Nullable List<String> rules;

    /// The rules, as `iptables -S` prints them. Traffic from a container to another engine's bridge
    /// is left to that engine's rules, which allow published ports and block the others.
    ///
    /// @param containers the name prefix of the containers' links
    /// @param bridges the bridges of other engines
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

    /// Call when another program may have changed nftables since the last check.
    void invalidate() {
        rules = null;
    }

    /// Installs the rules in each iptables chain that filters anything. Returns at once if they are
    /// known to be installed.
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

    /// Whether the last [#open] succeeded, and nothing is known to have changed since.
    boolean isOpen() {
        return rules != null;
    }

    /// Whether the rules are still installed in legacy iptables, whose changes can only be polled.
    /// If the host has such tables, this runs a process for a few milliseconds; otherwise it costs
    /// nothing.
    boolean isInstalledInLegacy() {
        try {
            for (Iptables each : Iptables.legacy()) {
                if (rules == null || !each.isInstalled(rules)) {
                    rules = null;
                }
            }
        } catch (IOException _) {
            rules = null; // the next reconcile pass reports the error
        }
        return rules != null;
    }

    /// Removes Warren's chains and the jumps to them.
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
