// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.firewall.NftScript.Hook;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Keeps workers from this host's ports, from published ports, and from exposed machines whose rule
/// does not name the client. A worker's node address reaches no container either. Immutable.
///
/// The rules list the admins instead of the workers, so no change of a worker needs a new ruleset.
///
/// @param admins the addresses from which other admins send; null if the cluster has no worker
/// @param openToAdmins the quarantined addresses that may still send to admins
public record WorkerRules(@Nullable List<IpPrefix> admins, List<IpAddress> openToAdmins) {
    public static final WorkerRules NONE = new WorkerRules(null, List.of());

    /// Refuses a packet that a worker has sent. Workers never use VXLAN.
    static final String REFUSE = "iifname $tunnel jump wr_admins_only";

    boolean apply() {
        return admins != null;
    }

    /// Add these rules before those of [IsolationRules], [AccessChains] and [ShortcutRules].
    ///
    /// @param openMachines the links of the exposed machines that have no access rule
    void addTo(NftScript script, List<String> openMachines) {
        if (admins == null) {
            return;
        }
        script.add(Hook.EARLY_FORWARD, "ip6 saddr $nodes " + REFUSE);
        for (Hook hook : List.of(Hook.EARLY_FORWARD, Hook.EARLY_INPUT)) {
            script.add(hook, "ct status dnat ct direction original " + REFUSE);
        }
        if (!openMachines.isEmpty()) {
            script.set(
                    "wr_open_machines",
                    "typeof iifname",
                    openMachines.stream().map(NftScript::quote));
            script.add(Hook.EARLY_FORWARD, "oifname @wr_open_machines " + REFUSE);
        }
        Map<String, List<IpPrefix>> sets = sets();
        sets.forEach(
                (name, prefixes) ->
                        script.set(
                                name,
                                "typeof " + NftScript.family(prefixes.getFirst()) + " saddr",
                                prefixes.stream().map(IpPrefix::address)));
        returnFor(sets, script, "wr_admins_only", "saddr");
        script.add("wr_admins_only", "$refuse");
    }

    /// Lets a packet leave a chain if its source or destination is an admin's address.
    void returnForAdmins(NftScript script, String chain, String field) {
        returnFor(sets(), script, chain, field);
    }

    private static void returnFor(
            Map<String, List<IpPrefix>> sets, NftScript script, String chain, String field) {
        sets.forEach(
                (name, prefixes) ->
                        script.add(
                                chain,
                                "%s %s%s @%s return"
                                        .formatted(
                                                NftScript.family(prefixes.getFirst()),
                                                field,
                                                mask(prefixes.getFirst()),
                                                name)));
    }

    /// A set for each prefix length, because prefixes may overlap and intervals may not.
    private Map<String, List<IpPrefix>> sets() {
        return Objects.requireNonNullElse(admins, List.<IpPrefix>of()).stream()
                .collect(
                        Collectors.groupingBy(
                                it -> "wr_admins" + it.length(),
                                TreeMap::new,
                                Collectors.toList()));
    }

    private static String mask(IpPrefix prefix) {
        IpAddress ones = prefix.address().isV4() ? IpAddress.v4(-1) : IpAddress.v6(-1, -1);
        return prefix.isSingle() ? "" : " & " + new IpPrefix(ones, prefix.length()).address();
    }
}
