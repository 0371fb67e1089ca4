// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.VxlanInterface;
import warren.linux.ruleset.BaseChain;
import warren.linux.ruleset.Field;
import warren.linux.ruleset.FilterRule;
import warren.linux.ruleset.Match;
import warren.linux.ruleset.Range;
import warren.net.IpPrefix;

/// One kind of packet that the fast path carries past the host's filters. Immutable.
///
/// @param fields the values that the packets can have. A field that is absent can have any value
/// @param hooks the hooks that the packets skip
/// @param bridgePorts the ports through which the packets enter a bridge
/// @param probed whether path probes test this traffic's way. Probes take the normal path, and the
///     traffic stops when they fail, so only a rule that tells the two apart can be bypassed
record BypassedTraffic(
        boolean ipv6,
        Map<Field, List<Range>> fields,
        Set<String> hooks,
        List<Range> bridgePorts,
        boolean probed) {
    /// Which of the packets a rule matches. A rule has the lowest fit of its conditions.
    enum Fit {
        NONE,
        /// The rule may match some packets but not the probes that stand for them, or the reverse.
        UNEVEN,
        SOME,
        ALL
    }

    private static final int NFPROTO_IPV4 = 2;
    private static final int NFPROTO_IPV6 = 10;
    private static final int ETH_P_IP = 0x0800;
    private static final int ETH_P_IPV6 = 0x86dd;
    private static final Range ICMP = Range.of(1);
    private static final Range TCP = Range.of(6);
    private static final Range UDP = Range.of(17);
    private static final Range ICMPV6 = Range.of(58);
    private static final Range VXLAN_SOURCE_PORTS = Range.of(512, 1023);

    /// The packets between containers, and the VXLAN packets that carry them on `links`.
    static List<BypassedTraffic> all(NftRuleset ruleset, List<VxlanLink> links) {
        Range local = Range.links(NodeNetwork.CONTAINER_LINKS); // includes the VXLAN device
        Range tunnel = Range.link(ruleset.tunnel());
        List<BypassedTraffic> all = new ArrayList<>();
        for (IpPrefix overlay : ruleset.overlay()) {
            all.add(containers(overlay, local, local, true));
            all.add(containers(overlay, tunnel, local, true));
            all.add(containers(overlay, local, tunnel, false));
        }
        for (VxlanLink link : links) {
            all.add(vxlan(link, true, ruleset.ports().tunnel()));
            all.add(vxlan(link, false, ruleset.ports().tunnel()));
        }
        return all;
    }

    /// @param skipsEgress whether the program delivers past the output link's `egress` hook
    private static BypassedTraffic containers(
            IpPrefix overlay, Range input, Range output, boolean skipsEgress) {
        boolean ipv6 = !overlay.address().isV4();
        Map<Field, List<Range>> fields =
                ip(overlay, overlay, List.of(TCP, UDP, ipv6 ? ICMPV6 : ICMP));
        fields.put(Field.INPUT_LINK, List.of(input));
        fields.put(Field.OUTPUT_LINK, List.of(output));
        fields.put(Field.LOCAL_DESTINATION, List.of(Range.of(0)));
        Set<String> hooks =
                skipsEgress
                        ? Set.of("ingress", "prerouting", "forward", "postrouting", "egress")
                        : Set.of("ingress", "prerouting", "forward", "postrouting");
        return new BypassedTraffic(ipv6, fields, hooks, List.of(), false);
    }

    /// @param probePort the source port of probes, which otherwise have the same headers
    private static BypassedTraffic vxlan(VxlanLink link, boolean inbound, int probePort) {
        IpPrefix own = IpPrefix.of(link.address());
        Map<Field, List<Range>> fields =
                inbound
                        ? ip(link.subnet(), own, List.of(UDP))
                        : ip(own, link.subnet(), List.of(UDP));
        fields.put(
                inbound ? Field.INPUT_LINK : Field.OUTPUT_LINK, List.of(Range.link(link.name())));
        fields.put(Field.LOCAL_DESTINATION, List.of(Range.of(inbound ? 1 : 0)));
        fields.put(Field.SOURCE_PORT, List.of(VXLAN_SOURCE_PORTS, Range.of(probePort)));
        fields.put(Field.DESTINATION_PORT, List.of(Range.of(VxlanInterface.PORT)));
        if (!inbound) {
            return new BypassedTraffic(
                    false, fields, Set.of("output", "postrouting"), List.of(), true);
        }
        List<Range> ports = link.ports().stream().map(Range::link).toList();
        return new BypassedTraffic(
                false, fields, Set.of("ingress", "prerouting", "input"), ports, true);
    }

    private static Map<Field, List<Range>> ip(
            IpPrefix source, IpPrefix destination, List<Range> protocols) {
        boolean v4 = source.address().isV4();
        Map<Field, List<Range>> fields = new EnumMap<>(Field.class);
        fields.put(Field.FAMILY, List.of(Range.of(v4 ? NFPROTO_IPV4 : NFPROTO_IPV6)));
        fields.put(Field.ETHERTYPE, List.of(Range.of(v4 ? ETH_P_IP : ETH_P_IPV6)));
        fields.put(v4 ? Field.IPV4_SOURCE : Field.IPV6_SOURCE, List.of(Range.of(source)));
        fields.put(
                v4 ? Field.IPV4_DESTINATION : Field.IPV6_DESTINATION,
                List.of(Range.of(destination)));
        fields.put(Field.PROTOCOL, protocols);
        fields.put(v4 ? Field.IPV4_PROTOCOL : Field.IPV6_NEXT_HEADER, protocols);
        return fields;
    }

    /// The packets as a chain would see them on the normal path; null if they do not skip it.
    @Nullable BypassedTraffic at(BaseChain chain) {
        String hook = chain.hook();
        if (!hooks.contains(hook) || chain.family().equals(ipv6 ? "ip" : "ip6")) {
            return null;
        }
        List<Range> inputs = new ArrayList<>(fields.getOrDefault(Field.INPUT_LINK, List.of()));
        List<Range> outputs = fields.getOrDefault(Field.OUTPUT_LINK, List.of());
        if (chain.family().equals("bridge")) {
            return bridgePorts.isEmpty() ? null : withLinks(bridgePorts, List.of());
        }
        return switch (hook) {
            case "ingress" -> {
                inputs.addAll(bridgePorts);
                yield isOnAny(chain, inputs) ? withLinks(inputs, List.of()) : null;
            }
            case "egress" -> isOnAny(chain, outputs) ? withLinks(List.of(), outputs) : null;
            case "prerouting" -> withLinks(inputs, List.of());
            // Only some kernels still know the input link here.
            case "postrouting" -> {
                inputs.add(Range.link(""));
                yield withLinks(inputs, outputs);
            }
            default -> this;
        };
    }

    private static boolean isOnAny(BaseChain chain, List<Range> links) {
        return chain.links().stream().anyMatch(it -> links.stream().anyMatch(it::overlaps));
    }

    /// An empty list stands for any link.
    private BypassedTraffic withLinks(List<Range> inputs, List<Range> outputs) {
        Map<Field, List<Range>> changed = new EnumMap<>(fields);
        changed.put(Field.INPUT_LINK, inputs);
        changed.put(Field.OUTPUT_LINK, outputs);
        changed.values().removeIf(List::isEmpty);
        return new BypassedTraffic(ipv6, changed, hooks, bridgePorts, probed);
    }

    Fit fit(FilterRule rule) {
        Fit least = Fit.ALL;
        for (Match match : rule.matches()) {
            Fit fit = fit(match);
            if (fit == Fit.NONE) {
                return fit;
            }
            least = fit.compareTo(least) < 0 ? fit : least;
        }
        return least;
    }

    private Fit fit(Match match) {
        List<Range> possible = fields.get(match.field());
        List<Range> values = match.values();
        if (possible != null && values != null) {
            if (possible.stream().noneMatch(it -> values.stream().anyMatch(it::overlaps))) {
                return match.negated() ? Fit.ALL : Fit.NONE;
            }
            if (possible.stream().allMatch(it -> values.stream().anyMatch(v -> v.contains(it)))) {
                return match.negated() ? Fit.NONE : Fit.ALL;
            }
        }
        return switch (match.field()) {
            case SOURCE_PORT -> Fit.UNEVEN;
            case CONNECTION, INPUT_LINK, OUTPUT_LINK -> Fit.SOME;
            default -> possible == null ? Fit.UNEVEN : Fit.SOME;
        };
    }
}
