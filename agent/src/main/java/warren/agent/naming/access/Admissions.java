// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.names.ServiceDirectory;
import warren.cluster.node.Member;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.OverlayNetwork;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Which addresses this node's rules admit, and which of its own may not send to other nodes.
/// An immutable function of the map, the grants and the clients' Compose services.
///
/// @param grants the admitted names on other nodes, by the node that issued their grants
/// @param overLimit the addresses that are closed because of [RuleCompiler#LIMIT]
/// @param compiled for each restricted address, one permit for each entry of each of its rules
/// @param openToAdmins the quarantined addresses whose stale grants only workers hold. A worker may
///     keep a grant forever, which must not cut a container off from admins
public record Admissions(
        AccessFilters filters,
        Map<NodeId, Set<NamedAddress>> grants,
        Set<IpAddress> overLimit,
        Map<IpAddress, Map<AccessRule, List<AccessFilters.Permit>>> compiled,
        List<IpAddress> openToAdmins) {
    static final Admissions NONE =
            new Admissions(AccessFilters.NONE, Map.of(), Set.of(), Map.of(), List.of());

    /// @param local the names on this node that rules mention
    /// @param held the grants that this node holds, by issuer
    static Admissions of(
            OverlayNetwork overlay,
            List<Restricted> restricted,
            ServiceDirectory services,
            List<NamedAddress> local,
            Map<NodeId, Set<NamedAddress>> held,
            List<IpAddress> quarantined,
            List<IpAddress> openToAdmins) {
        List<NamedAddress> admitted = new ArrayList<>(local);
        held.values().forEach(admitted::addAll);
        var compiler = new RuleCompiler(overlay, admitted, services);
        List<AccessFilters.Target> targets = new ArrayList<>();
        List<AccessFilters.Target> pending = new ArrayList<>();
        List<AccessFilters.Target> limited = new ArrayList<>();
        for (Restricted each : restricted) {
            List<AccessRule> rules =
                    each.protection().rules().stream().map(AppliedRule::rule).toList();
            if (!rules.isEmpty()) {
                (each.protection().pending() ? pending : targets)
                        .add(compiler.compile(each, rules));
            }
            if (each.reach() != null) {
                limited.add(compiler.compile(each, List.of(each.reach())));
            }
        }
        List<IpAddress> here =
                local.stream().map(NamedAddress::address).distinct().sorted().toList();
        return new Admissions(
                new AccessFilters(targets, here, quarantined, pending, limited),
                held,
                compiler.overLimit,
                compiler.compiled,
                openToAdmins);
    }

    /// Why a container or device is closed although its rule is valid; null if the rule is in
    /// force.
    public @Nullable Diagnosis limitProblem(Restricted subject) {
        return overLimit.contains(subject.address())
                ? AccessFindings.overLimit(List.of(subject.title()))
                : null;
    }

    /// The entries of one of a subject's rules that stand for an IPv4 address.
    ///
    /// @param other null for a node
    public List<AccessRule.Entry> admitting(
            IpAddress subject, AccessRule rule, @Nullable IpAddress other) {
        List<AccessFilters.Permit> permits = permits(subject, rule);
        List<AccessRule.Entry> found = new ArrayList<>();
        for (int i = 0; permits != null && i < permits.size(); i++) {
            List<IpAddress> addresses = permits.get(i).sources();
            if (addresses == null || (other != null && addresses.contains(other))) {
                found.add(rule.entries().get(i));
            }
        }
        return found;
    }

    /// Null unless the rule is in force for the subject.
    private @Nullable List<AccessFilters.Permit> permits(IpAddress subject, AccessRule rule) {
        return compiled.getOrDefault(subject, Map.of()).get(rule);
    }

    /// Whether one of a target's rules is not in force yet, or lists a client's name but does not
    /// admit its address.
    boolean isPending(
            Restricted target,
            NamedAddress client,
            OverlayNetwork overlay,
            ServiceDirectory services) {
        if (overLimit.contains(target.address())) {
            return false;
        }
        for (AppliedRule applied : target.protection().rules()) {
            List<AccessRule.Entry> admitting =
                    admitting(target.address(), applied.rule(), client.address());
            if (permits(target.address(), applied.rule()) == null
                    || applied.rule().entries().stream()
                            .filter(it -> !it.isForAnyone() && !admitting.contains(it))
                            .map(it -> ClientSelector.of(it, target, overlay))
                            .anyMatch(it -> it.filter(services, true).test(client))) {
                return true;
            }
        }
        return false;
    }

    /// Takes each admitted address from all VXLAN senders but its issuer. Unlike WireGuard, the
    /// VXLAN rules would also accept it from the owner of the surrounding block.
    public List<NftRuleset.VxlanSender> restrict(
            List<NftRuleset.VxlanSender> senders, NetworkMap map) {
        List<NftRuleset.VxlanSender> restricted = new ArrayList<>(senders);
        Map<IpAddress, NodeId> issuers = new TreeMap<>();
        grants.forEach((issuer, names) -> names.forEach(it -> issuers.put(it.address(), issuer)));
        issuers.forEach(
                (address, id) -> {
                    Member issuer = map.member(id);
                    IpAddress underlay = issuer == null ? null : map.vxlanSender(issuer.record());
                    restricted.replaceAll(
                            it -> it.address().equals(underlay) ? it : it.without(address));
                });
        return restricted;
    }
}
