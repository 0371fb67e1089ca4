// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import warren.agent.machine.firewall.NftScript.Hook;

/// Enforces `transport = websocket`. WireGuard roams to the source of any valid packet, so choosing
/// an endpoint would not be enough. With the port closed, this node and peers of any release behave
/// as they do when a network blocks UDP.
final class TransportRules {
    private TransportRules() {}

    /// Add these rules after probes get the tunnel's port, and before the counters, which would
    /// blame the host's firewall.
    static void closeUdp(NftScript script) {
        script.add(Hook.EARLY_OUTPUT, "udp sport $port oifname != \"lo\" oifname != $tunnel $drop");
        script.add(Hook.EARLY_INPUT, "udp dport $port iifname != \"lo\" iifname != $tunnel $drop");
    }
}
