// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.fastpath;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.Settings.FastPathMode;
import warren.agent.machine.firewall.BypassedChain;
import warren.agent.machine.firewall.NftFeature;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.firewall.VxlanLink;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.agent.machine.kernel.VxlanInterface;
import warren.control.text.NameList;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Link;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Finds out whether the host's packet filters and routing rules need to see traffic between
/// containers. Confined to the reconcile loop.
final class FastPathVeto {
    private static final int CHAINS_SHOWN = 3;

    private final FastPathMode mode;
    private final Kernel kernel;
    private final List<IpPrefix> overlay;

    // As of the last [#readHost].
    private List<VxlanLink> vxlanLinks = List.of();
    private @Nullable String routing;

    /// @param overlay the prefixes of the containers' addresses
    FastPathVeto(FastPathMode mode, Kernel kernel, List<IpPrefix> overlay) {
        this.mode = mode;
        this.kernel = kernel;
        this.overlay = overlay;
    }

    /// Reads the inputs that only a full pass updates. Call it once Warren's own routing rules are
    /// in place.
    void readHost(List<IpPrefix> trusted, Snapshot snapshot) {
        if (mode != FastPathMode.AUTO) {
            return;
        }
        vxlanLinks =
                snapshot.link(VxlanInterface.NAME) == null ? List.of() : linksIn(trusted, snapshot);
        try {
            routing = RoutingVeto.find(overlay, kernel.rules(), snapshot.routes());
        } catch (IOException e) {
            routing = "cannot read the host's routing rules: " + e.getMessage();
        }
    }

    private static List<VxlanLink> linksIn(List<IpPrefix> trusted, Snapshot snapshot) {
        List<VxlanLink> found = new ArrayList<>();
        for (AssignedAddress assigned : snapshot.addresses()) {
            IpAddress address = assigned.address();
            for (IpPrefix subnet : trusted) {
                Link link = subnet.contains(address) ? snapshot.link(assigned.link()) : null;
                if (link != null && address.isV4()) {
                    found.add(new VxlanLink(link.name(), ports(link, snapshot), address, subnet));
                }
            }
        }
        return found;
    }

    private static List<String> ports(Link link, Snapshot snapshot) {
        return snapshot.links().stream()
                .filter(it -> "bridge".equals(link.kind()) && it.master() == link.index())
                .map(Link::name)
                .toList();
    }

    /// Why the fast path must not run; null if it may.
    @Nullable String find(PacketFilter filter) {
        if (mode == FastPathMode.OFF) {
            return "fast-path = off";
        }
        if (filter.missing().contains(NftFeature.MASQUERADE)) {
            return NftFeature.MASQUERADE.absence();
        }
        if (filter.rejection() != null) {
            return "the nftables ruleset is outdated";
        }
        if (mode != FastPathMode.AUTO) {
            return null;
        }
        try {
            List<BypassedChain> chains = filter.bypassedChains(vxlanLinks);
            return chains.isEmpty() ? routing : "it would bypass " + describe(chains);
        } catch (IOException e) {
            return "cannot read the host's firewall rules: " + e.getMessage();
        }
    }

    private static String describe(List<BypassedChain> chains) {
        Map<String, List<String>> byHook = new LinkedHashMap<>();
        chains.forEach(
                it -> byHook.computeIfAbsent(it.hook(), _ -> new ArrayList<>()).add(it.name()));
        return byHook.entrySet().stream()
                .map(
                        it ->
                                "the "
                                        + it.getKey()
                                        + " rules in "
                                        + NameList.of(it.getValue(), CHAINS_SHOWN))
                .collect(Collectors.joining(", and "));
    }
}
