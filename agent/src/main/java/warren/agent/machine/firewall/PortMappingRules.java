// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.Set;
import warren.agent.machine.firewall.NftScript.Hook;

/// The host's rules for the ports that CNI and Podman containers publish. Immutable.
///
/// @param apply whether the node has such containers. Other nodes are spared the hooks
public record PortMappingRules(boolean apply) {
    public static final PortMappingRules NONE = new PortMappingRules(false);

    /// Add these rules before those of [SpoofingRules] and [NatRules].
    void addTo(NftScript script, Set<NftFeature> missing) {
        if (!apply) {
            return;
        }
        // The kernel cannot deliver the replies of a connection to ::1 that DNAT has led to a
        // container. Unless that connection fails at once, a client never tries 127.0.0.1.
        script.add(Hook.LATE_OUTPUT, "ip6 saddr ::1 ip6 daddr $overlay6 goto wr_from_loopback");
        String reset = missing.contains(NftFeature.REJECT) ? "drop" : "reject with tcp reset";
        script.add("wr_from_loopback", "meta l4proto tcp " + reset + "\n$refuse");
    }
}
