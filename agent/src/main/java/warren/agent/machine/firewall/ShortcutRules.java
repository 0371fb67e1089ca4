// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.NodeNetwork;

/// Lets underlay packets, above all those of WireGuard and VXLAN, leave a chain before the rules
/// that cannot match them. The kernel interprets every rule for every packet.
///
/// A shortcut must never change what the table does: it has to exclude whatever a later rule of its
/// chain matches. `ShortcutRulesTest` compares the table with and without them.
final class ShortcutRules {
    static final String ACCEPT = "accept comment \"shortcut\"";

    private static final String NO_OVERLAY = "ip saddr != $overlay4 ip daddr != $overlay4";
    private static final String UNDERLAY = NO_OVERLAY + " ip daddr != $gateway";

    private ShortcutRules() {}

    /// Lets the tunnel's packets leave up to three chains by the first rule. Add these before all
    /// other rules. The rules below serve the other underlay packets.
    ///
    /// @param counted whether the table has the [CounterPair]s, which these rules then increment
    static void addTunnel(
            NftScript script, String tunnel, NftRuleset.Ports ports, boolean counted) {
        // Later rules would match the packets of a tunnel on the DNS port, or on a closed port.
        if (ports.tunnel() <= CounterPair.LAST_PORT || ports.webSocketOnly()) {
            return;
        }
        String fromUnderlay = UNDERLAY + " " + notFromOwnLink(tunnel);
        add(script, Hook.PREROUTING, "udp dport $port ip hdrlength 5 " + fromUnderlay);
        if (counted && script.host().input()) {
            String passed = CounterPair.TUNNEL_IN.count("passed");
            add(script, Hook.LATE_INPUT, "udp dport $port " + ProbeRules.NO_PROBE + " " + passed);
        }
        if (counted && script.host().output()) {
            // Only the tunnel sends from this port here. Probes get the port from a later rule.
            String offered = CounterPair.TUNNEL_OUT.count("offered");
            add(script, Hook.EARLY_OUTPUT, "udp sport $port " + offered);
        }
    }

    /// The names of all of Warren's interfaces but the tunnel start like those of containers. Each
    /// match copies the name, so one match for `w*` replaces those for `wr*` and `wg0`. Packets
    /// from a link such as `wlan0` then take the next shortcut.
    private static String notFromOwnLink(String tunnel) {
        char initial = NodeNetwork.CONTAINER_LINKS.charAt(0);
        return tunnel.charAt(0) == initial
                ? "iifname != \"" + initial + "*\""
                : "iifname != $containers iifname != $tunnel";
    }

    /// Add it after the rules for Warren's own interfaces.
    static void addPrerouting(NftScript script) {
        add(script, Hook.PREROUTING, UNDERLAY);
    }

    static void addMarking(NftScript script) {
        add(script, Hook.MARKING, NO_OVERLAY);
    }

    static void addPostrouting(NftScript script) {
        add(script, Hook.POSTROUTING, NO_OVERLAY);
    }

    /// Add them after the counters of underlay packets.
    static void addInput(NftScript script) {
        String underlay = "ip daddr != $overlay4 ip daddr != $gateway iifname != $containers";
        if (!script.host().input()) {
            add(script, Hook.INPUT, underlay + " " + ProbeRules.NO_PROBE);
            return;
        }
        add(script, Hook.EARLY_INPUT, underlay);
        String uncounted =
                "udp dport > %d %s".formatted(CounterPair.LAST_PORT, ProbeRules.NO_PROBE);
        add(script, Hook.LATE_INPUT, uncounted);
    }

    private static void add(NftScript script, Hook hook, String match) {
        script.add(hook, match + " " + ACCEPT);
    }
}
