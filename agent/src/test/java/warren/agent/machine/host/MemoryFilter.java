// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.BypassedChain;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.firewall.VxlanLink;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.VxlanInterface;
import warren.control.Diagnosis;

/// The packet filter of a host in memory that has no rules of its own.
public final class MemoryFilter implements PacketFilter {
    private final Kernel kernel;
    private @Nullable NftRuleset rules;

    /// Whether the running agent has set the rules.
    private boolean certain;

    /// The error with which it rejects rules; null if it accepts them.
    private @Nullable String refusal;

    private Set<NftFeature> missing = Set.of();
    private boolean open;
    private boolean openingRefused;
    private int polls;

    /// The containers whose open connections were handed to conntrack.
    public final List<String> tracked = new ArrayList<>();
    /// What the ruleset has recently refused.
    public final Map<FlowGroup, Long> refusals = Collections.synchronizedMap(new LinkedHashMap<>());

    private Runnable onLoad = () -> {};
    private List<BypassedChain> chains = List.of();

    MemoryFilter(Kernel kernel) {
        this.kernel = kernel;
    }

    /// Simulates a kernel without these features.
    public void lack(NftFeature... features) {
        missing = Set.of(features);
    }

    /// Simulates `nft flush ruleset`, which also removes the rules of iptables-nft.
    public void flush() {
        remove();
        open = false;
    }

    /// Simulates another program that adds a forward chain.
    public void addForwardChain(String name) {
        chains = List.of(new BypassedChain("forward", name));
        certain = false;
    }

    /// Makes it reject all rules from now on, or accept them again.
    public void refuse(@Nullable String reason) {
        refusal = reason;
    }

    /// The ruleset's source filters, one line each.
    public String render() {
        StringBuilder text = new StringBuilder();
        if (rules != null) {
            for (NftRuleset.SourceFilter filter : rules.containers()) {
                text.append("filter ").append(filter.link()).append(" may send as ");
                text.append(words(filter.addresses())).append('\n');
            }
            for (NftRuleset.DeviceFilter device : rules.devices().all()) {
                text.append(
                        "filter device %s until %s\n"
                                .formatted(device.address(), device.expires()));
            }
            for (NftRuleset.VxlanSender node : rules.vxlanSenders()) {
                text.append("filter ").append(node.address()).append(" may send as ");
                text.append(words(node.prefixes())).append(" unencrypted\n");
            }
        }
        return text.toString();
    }

    private static String words(List<?> all) {
        return all.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    @Override
    public Set<NftFeature> checkSupport() {
        return missing;
    }

    @Override
    public Set<NftFeature> missing() {
        return missing;
    }

    @Override
    public @Nullable Diagnosis rejection() {
        return null;
    }

    @Override
    public void applyRuleset(NftRuleset wanted) throws IOException {
        if (refusal != null) {
            throw new IOException(refusal);
        }
        if (!wanted.vxlanSenders().isEmpty()
                && kernel.snapshot().link(VxlanInterface.NAME) == null) {
            throw new IllegalStateException("lets VXLAN in, for which any program may listen");
        }
        rules = wanted;
        certain = true;
        onLoad.run();
    }

    @Override
    public void trackOpenFlows(List<Container> containers) {
        containers.forEach(it -> tracked.add(it.title()));
    }

    @Override
    public boolean hasFlowtable() {
        return false;
    }

    @Override
    public boolean isRulesetLoaded() {
        return certain;
    }

    /// Makes the host's firewall reject Warren's rules from now on, or accept them again.
    public void refuseOpening(boolean refused) {
        openingRefused = refused;
    }

    @Override
    public void open(List<String> wanted) throws IOException {
        if (openingRefused) {
            throw new IOException("iptables failed");
        }
        open = true;
    }

    @Override
    public boolean pollChanges() {
        polls++;
        return !open;
    }

    /// How often [#pollChanges] was called.
    public int polls() {
        return polls;
    }

    @Override
    public List<BypassedChain> bypassedChains(List<VxlanLink> links) {
        return chains;
    }

    @Override
    public List<Diagnosis> drops() {
        return List.of();
    }

    @Override
    public Map<String, Long> refused(List<String> links) {
        return links.stream().collect(Collectors.toMap(it -> it, _ -> 0L));
    }

    @Override
    public Map<FlowGroup, Long> refusals() {
        return new LinkedHashMap<>(refusals);
    }

    public void onLoad(Runnable action) {
        onLoad = action;
    }

    /// The loaded ruleset.
    public NftRuleset rules() {
        return rules;
    }

    @Override
    public void remove() {
        rules = null;
        certain = false;
    }

    @Override
    public void close() {
        certain = false;
    }
}
