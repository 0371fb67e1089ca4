// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.firewall.NftFeature;
import warren.agent.firewall.NftRuleset;
import warren.agent.firewall.PacketFilter;
import warren.agent.kernel.Kernel;
import warren.agent.kernel.VxlanDevice;
import warren.control.Finding;

/// The packet filter of a host in memory that has no rules of its own.
public final class MemoryFilter implements PacketFilter {
    private final Kernel kernel;
    private @Nullable NftRuleset rules;

    /// Whether the running agent has set the rules.
    private boolean certain;

    /// Why it refuses rules; null if it takes them.
    private @Nullable String refusal;

    private Set<NftFeature> missing = Set.of();

    MemoryFilter(Kernel kernel) {
        this.kernel = kernel;
    }

    /// Simulates a kernel without these features.
    public void lack(NftFeature... features) {
        missing = Set.of(features);
    }

    /// Has it refuse all rules from now on, or take them again.
    public void refuse(@Nullable String reason) {
        refusal = reason;
    }

    /// The guard's rules about who may send what, one line each.
    public String render() {
        StringBuilder text = new StringBuilder();
        if (rules != null) {
            for (NftRuleset.SourceFilter pin : rules.containers()) {
                text.append("guard ").append(pin.link()).append(" may send as ");
                text.append(words(pin.addresses())).append('\n');
            }
            for (NftRuleset.VxlanSender node : rules.vxlanSenders()) {
                text.append("guard ").append(node.address()).append(" may send as ");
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
    public @Nullable String rejection() {
        return null;
    }

    @Override
    public void applyRuleset(NftRuleset wanted) throws IOException {
        if (refusal != null) {
            throw new IOException(refusal);
        }
        if (!wanted.vxlanSenders().isEmpty() && kernel.snapshot().link(VxlanDevice.NAME) == null) {
            throw new IllegalStateException("lets VXLAN in, for which any program may listen");
        }
        rules = wanted;
        certain = true;
    }

    @Override
    public boolean isRulesetLoaded() {
        return certain;
    }

    @Override
    public void open(List<String> wanted) {}

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public List<Finding> drops() {
        return List.of();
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
