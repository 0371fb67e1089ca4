// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.firewall;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.control.Diagnosis;
import warren.linux.netfilter.NftChanges;

/// The [PacketFilter] for nftables and iptables in the agent's network namespace.
public final class Netfilter implements PacketFilter {
    private final NftTable table;
    private final HostFirewall firewall = new HostFirewall();
    private final DropMonitor monitor = new DropMonitor();
    private List<String> nodeRules = List.of();
    private final InheritedFlows inherited = new InheritedFlows();
    private final PublishedFlows published = new PublishedFlows();
    private final KeptRefusals refusals = new KeptRefusals();
    private final BypassedChains bypassed = new BypassedChains();

    /// The ruleset of the last [#applyRuleset].
    private @Nullable NftRuleset ruleset;

    /// @param runDirectory for state that, like the kernel's, lasts until a reboot
    public Netfilter(Path runDirectory) {
        table = new NftTable(Nft.SYSTEM, runDirectory.resolve("ruleset"));
    }

    @Override
    public Set<NftFeature> checkSupport() throws IOException {
        return table.checkSupport();
    }

    @Override
    public Set<NftFeature> missing() {
        return table.missing();
    }

    @Override
    public @Nullable Diagnosis rejection() {
        return table.rejection();
    }

    @Override
    public void applyRuleset(NftRuleset wanted) throws IOException {
        if (ruleset == null) {
            try {
                var _ = refusals();
            } catch (IOException _) {
                // No earlier agent has left its ruleset.
            }
        }
        ruleset = wanted;
        if (!table.isIntact()) { // even if loading fails
            bypassed.invalidate();
        }
        NftChanges foreign = table.set(wanted);
        if (foreign.isStructural() || foreign.mayAffect(Iptables::dependsOn)) {
            firewall.invalidate();
        }
        if (!foreign.isEmpty()) {
            bypassed.invalidate();
        }
        monitor.watch(wanted, table.generation(), table.countingSince());
        nodeRules = new ArrayList<>(HostFirewall.nodeRules(wanted.nodes()));
        if (missing().contains(NftFeature.PORT_REWRITING)) { // see ResolverRules
            nodeRules.addAll(Iptables.dnsRules(ContainerDnsRules.PORT));
        }
        wanted.forwarders().forEach(it -> nodeRules.add(Iptables.forwarderRule(it)));
        published.update(wanted.published());
        inherited.forget(wanted);
    }

    @Override
    public void trackOpenFlows(List<Container> containers) throws IOException {
        new OpenFlows(Objects.requireNonNull(ruleset).overlay()).track(containers);
    }

    @Override
    public boolean isRulesetLoaded() {
        return table.isIntact();
    }

    @Override
    public boolean hasFlowtable() {
        return table.hostHasFlowtable();
    }

    @Override
    public void open(List<String> rules) throws IOException {
        firewall.open(Stream.concat(rules.stream(), nodeRules.stream()).toList());
    }

    @Override
    public boolean pollChanges() {
        table.saveIfSettled();
        monitor.sampleIfDue(System.nanoTime());
        boolean bypassedChanged = bypassed.pollLegacy();
        return table.pollLegacyFilters() || !firewall.isInstalledInLegacy() || bypassedChanged;
    }

    @Override
    public List<BypassedChain> bypassedChains(List<VxlanLink> links) throws IOException {
        if (ruleset == null || !firewall.isOpen()) {
            return List.of(new BypassedChain("forward", "iptables FORWARD"));
        }
        return bypassed.find(BypassedTraffic.all(ruleset, links));
    }

    @Override
    public List<Diagnosis> drops() {
        return monitor.findings(System.nanoTime());
    }

    @Override
    public Map<String, Long> refused(List<String> targets) {
        return table.refused(targets);
    }

    @Override
    public Map<FlowGroup, Long> refusals() throws IOException {
        return missing().contains(NftFeature.LIMITED_SETS)
                ? Map.of()
                : refusals.update(RefusalRules.read(), System.nanoTime());
    }

    @Override
    public void remove() throws IOException {
        HostFirewall.remove();
        table.remove();
    }

    @Override
    public void close() {
        table.close();
    }
}
