// SPDX-License-Identifier: Apache-2.0
package warren.agent.firewall;

import warren.agent.firewall.NftScript.Hook;

/// Lets underlay packets, above all those of WireGuard and VXLAN, leave a chain before the rules
/// that cannot match them. The kernel interprets every rule for every packet.
///
/// A shortcut must never change what the table does: it has to exclude whatever a later rule of its
/// chain matches. `ShortcutRulesTest` compares the table with and without them.
final class ShortcutRules {
    static final String ACCEPT = "accept comment \"shortcut\"";

    private ShortcutRules() {}

    /// Add it after the rules for Warren's own interfaces.
    static void addPrerouting(NftScript script) {
        String underlay = "ip saddr != $overlay4 ip daddr != $overlay4 ip daddr != $gateway";
        add(script, Hook.PREROUTING, underlay);
    }

    static void addPostrouting(NftScript script) {
        add(script, Hook.POSTROUTING, "ip saddr != $overlay4 ip daddr != $overlay4");
    }

    /// Add them after the counters of underlay packets.
    static void addInput(NftScript script) {
        String underlay = "ip daddr != $overlay4 ip daddr != $gateway iifname != $containers";
        add(script, Hook.EARLY_INPUT, underlay);
        String uncounted =
                "udp dport > %d %s".formatted(CounterPair.LAST_PORT, ProbeRules.NO_PROBE);
        add(script, Hook.LATE_INPUT, uncounted);
    }

    private static void add(NftScript script, Hook hook, String match) {
        script.add(hook, match + " " + ACCEPT);
    }
}
