// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ContainerNetwork;
import warren.control.ConnectionSummary;
import warren.control.NodeRef;
import warren.net.IpAddress;

/// Names the addresses in a list of recent traffic, as access rules would name them. Made for one
/// request, because it caches its answers. Not thread-safe.
public final class AddressNames {

    /// @param name the address if it has no name that this node accepts
    /// @param node null if no node owns the address
    public record Label(
            String name, ConnectionSummary.Kind kind, String network, @Nullable NodeRef node) {}

    private final NetworkMap map;
    private final RuleNames rules;
    private final NetworkTable networks;
    private final KnownAddresses known;
    private final Map<IpAddress, Label> labels = new HashMap<>();

    AddressNames(NetworkMap map, NameTable table, NetworkTable networks, KnownAddresses known) {
        this.map = map;
        this.rules = new RuleNames(map, table, known);
        this.networks = networks;
        this.known = known;
    }

    public RuleNames forRules() {
        return rules;
    }

    public KnownAddresses known() {
        return known;
    }

    /// @param address see [NetworkMap#inOverlay]
    public Label label(IpAddress address) {
        return labels.computeIfAbsent(address, it -> label(it, known.owner(it)));
    }

    /// Like [#label], for a packet that was sent at some time since then. The label is the address
    /// if containers with different names have had the address meanwhile.
    public Label labelSince(IpAddress address, long sinceNanos) {
        List<Label> all =
                known.ownersSince(address, sinceNanos).stream()
                        .map(it -> label(address, it))
                        .distinct()
                        .toList();
        Label now = all.isEmpty() ? label(address) : all.getFirst();
        return all.size() <= 1
                ? now
                : new Label(
                        address.toString(), ConnectionSummary.Kind.UNKNOWN, now.network, now.node);
    }

    private Label label(IpAddress address, KnownAddresses.Owner owner) {
        NodeRef node = known.node(address);
        String name =
                node != null && owner.kind() == ConnectionSummary.Kind.NODE
                        ? node.name()
                        : rules.ruleName(owner, null);
        return new Label(
                Objects.requireNonNullElse(name, address.toString()),
                owner.kind(),
                address.isV4()
                        ? networkOf(map.cluster().network().around(address))
                        : Names.COMMON_NETWORK,
                node);
    }

    /// The labels of the containers that have stopped since then.
    public Set<String> stoppedSince(long nanos) {
        return known.vacatedSince(nanos).stream()
                .flatMap(
                        address ->
                                known.ownersSince(address, nanos).stream()
                                        .filter(it -> !it.isRunning())
                                        .map(it -> label(address, it).name()))
                .collect(Collectors.toSet());
    }

    public String networkOf(ContainerNetwork network) {
        return networks.title(network);
    }
}
