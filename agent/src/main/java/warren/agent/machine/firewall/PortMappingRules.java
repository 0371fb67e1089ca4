// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import warren.agent.machine.container.PortMapping;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.net.IpAddress;

/// The host's rules for the ports that CNI and Podman containers publish. Immutable.
///
/// @param apply whether the node has such containers. Other nodes are spared the hooks
/// @param forwards those that Warren translates itself. With CNI, the plugin `portmap` does that
public record PortMappingRules(boolean apply, List<Forward> forwards) {
    public static final PortMappingRules NONE = new PortMappingRules(false, List.of());

    private static final String CHAIN = "wr_published";

    /// @param target the container's address, of an IP version that the mapping has
    public record Forward(PortMapping mapping, IpAddress target) {}

    public PortMappingRules {
        forwards = List.copyOf(forwards);
    }

    /// Add these rules before those of [SpoofingRules] and [NatRules].
    void addTo(NftScript script, Set<NftFeature> missing) {
        if (!apply) {
            return;
        }
        addLoopback(script, missing);
        if (!forwards.isEmpty()
                && !missing.contains(NftFeature.MASQUERADE)
                && !missing.contains(NftFeature.FIB)) {
            addTranslation(script);
        }
    }

    private static void addLoopback(NftScript script, Set<NftFeature> missing) {
        // A published port needs `route_localnet`, which must not open the host's own loopback.
        script.add("wr_from_container", "ip daddr 127.0.0.0/8 $drop");
        // The kernel cannot deliver the replies of a connection to ::1 that DNAT has led to a
        // container. Unless that connection fails at once, a client never tries 127.0.0.1.
        script.add(Hook.LATE_OUTPUT, "ip6 saddr ::1 ip6 daddr $overlay6 goto wr_from_loopback");
        String reset = missing.contains(NftFeature.REJECT) ? "drop" : "reject with tcp reset";
        script.add("wr_from_loopback", "meta l4proto tcp " + reset + "\n$refuse");
    }

    /// These chains run after those of netavark, so a container that is also on a bridge keeps its
    /// ports there. Translation precedes routing, so the kernel would not stop a neighbour's packet
    /// for a loopback address.
    private void addTranslation(NftScript script) {
        String toHost = "fib daddr type local jump " + CHAIN;
        script.add(Hook.NEW_CONNECTION, "ip daddr != 127.0.0.0/8 " + toHost);
        script.add(Hook.NEW_CONNECTION, "ip6 daddr != ::1 " + toHost);
        script.add(Hook.NEW_OWN_CONNECTION, toHost);
        script.add(Hook.SOURCE_NAT, "ip saddr 127.0.0.0/8 oifname $containers masquerade");
        forwards.stream()
                .sorted(Comparator.comparing(it -> it.mapping.onlyAddress() == null))
                .forEach(it -> add(script, it.mapping, it.target));
    }

    /// Without maps, a range that shifts its ports needs a rule for each port.
    private static void add(NftScript script, PortMapping mapping, IpAddress target) {
        String family = target.isV4() ? "ip" : "ip6";
        IpAddress only = mapping.onlyAddress();
        String match =
                (only == null
                                ? "meta nfproto " + (target.isV4() ? "ipv4" : "ipv6")
                                : family + " daddr " + only)
                        + " meta l4proto "
                        + mapping.protocol().label()
                        + " th dport ";
        String dnat = " dnat " + family + " to ";
        if (mapping.hostPort() == mapping.containerPort()) {
            String ports = PermitRules.range(mapping.hostPort(), mapping.lastHostPort());
            script.add(CHAIN, match + ports + dnat + target);
            return;
        }
        String address = target.isV4() ? target + ":" : "[" + target + "]:";
        for (int i = 0; i < mapping.count(); i++) {
            script.add(
                    CHAIN,
                    match
                            + (mapping.hostPort() + i)
                            + dnat
                            + address
                            + (mapping.containerPort() + i));
        }
    }
}
