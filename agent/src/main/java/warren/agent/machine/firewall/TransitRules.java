// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.agent.machine.kernel.Forwarding;

/// Keeps a host from routing for others if it forwards only because Warren's containers need that.
final class TransitRules {
    private TransitRules() {}

    static void add(NftScript script, Forwarding.Borrowed borrowed) {
        if (!borrowed.ipv4().isEmpty()) {
            addSet(script, "wr_borrowed", borrowed.ipv4());
            script.add(
                    Hook.LATE_FORWARD,
                    "ct state new,invalid,untracked meta nfproto ipv4 iifname @wr_borrowed oifname != @wr_inside $drop");
        }
        Forwarding.Ipv6Exceptions exceptions = borrowed.ipv6();
        if (exceptions != null) {
            script.add(
                    Hook.LATE_FORWARD,
                    "meta nfproto ipv6 iifname != @wr_inside oifname != @wr_inside jump wr_transit6");
            addSet(script, "wr_forced6", exceptions.forced());
            script.set(
                    "wr_bridged",
                    "type ifname . ifname",
                    exceptions.bridges().stream().map(NftScript::quote).map(it -> it + " . " + it));
            script.add(
                    "wr_transit6",
                    """
                    iifname @wr_forced6 return
                    iifname . oifname @wr_bridged return
                    $drop
                    """);
        }
    }

    private static void addSet(NftScript script, String name, List<String> links) {
        script.set(name, "typeof iifname", links.stream().map(NftScript::quote));
    }
}
