// SPDX-License-Identifier: Apache-2.0
package warren.cluster.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.cluster.network.NetworkEntry.Definition;
import warren.cluster.network.NetworkEntry.Reservation;
import warren.cluster.network.NetworkEntry.Rule;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.LabelledHash;
import warren.cluster.node.NodeId;

/// The named networks of a cluster and the networks' access rules: a last-writer-wins map that any
/// member may write. Immutable.
///
/// A node overwrites any reservation of subnets that another member made in its name. It ignores
/// versions above the `CounterCeiling`. If a member writes the highest accepted version, nodes with
/// a slower clock see changes to that entry only once their clock has caught up.
public final class NetworkTable {
    /// The name of the default network.
    public static final String DEFAULT_NAME = "warren";

    /// The most entries of each kind. The oldest are dropped first.
    static final int MAX_PER_KIND = 2048;

    /// The most rules that a command accepts. The rest of [#MAX_PER_KIND] is for rules that nodes
    /// add concurrently, because dropping a rule would open its containers.
    public static final int MAX_RULES = 1000;

    /// A total order. With equal versions, a tombstone wins over a definition.
    private static final Comparator<NetworkEntry> OLDEST_FIRST =
            Comparator.comparingLong(NetworkEntry::version)
                    .thenComparing(NetworkCodec::encode, Arrays::compareUnsigned);

    public static final NetworkTable EMPTY = new NetworkTable(new TreeMap<>());

    private final Map<String, NetworkEntry> entries;
    private final Map<Integer, Definition> owners = new HashMap<>();
    private final List<Rule> rules;

    private NetworkTable(Map<String, NetworkEntry> sorted) {
        this.entries = Collections.unmodifiableMap(sorted);
        this.rules = all(Rule.class).toList();
        all(Definition.class)
                .sorted(OLDEST_FIRST)
                .forEach(it -> owners.putIfAbsent(it.subnet(), it));
    }

    /// Sorted by key.
    public List<NetworkEntry> entries() {
        return List.copyOf(entries.values());
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public @Nullable NetworkEntry get(String key) {
        return entries.get(key);
    }

    /// The named networks, sorted by name, including networks that a [#conflict] disables.
    public List<Definition> definitions() {
        return all(Definition.class).toList();
    }

    /// Sorted by network, then by name. The rules of a removed network stay.
    public List<Rule> rules() {
        return rules;
    }

    /// Whether the table has this change of a rule, or a later change with the same effect.
    public boolean hasReached(NetworkEntry change) {
        NetworkEntry held = get(change.key());
        return held != null
                && held.version() >= change.version()
                && Objects.equals(Rule.allowOf(held), Rule.allowOf(change));
    }

    /// The oldest network defined on a subnet; null if there is none.
    public @Nullable Definition owner(int subnet) {
        return owners.get(subnet);
    }

    /// `warren`, the name of a named network, or the subnet of another isolated one.
    public String title(ContainerNetwork network) {
        if (network.isCommon()) {
            return DEFAULT_NAME;
        }
        Definition named = owner(network.number());
        return named == null ? network.toString() : named.name();
    }

    /// The older network that has the same subnet as `network`, and so disables `network`; null if
    /// there is none.
    public @Nullable Definition conflict(Definition network) {
        Definition owner = owner(network.subnet());
        return network.equals(owner) ? null : owner;
    }

    /// See [Reservation#subnets].
    public long reservedBy(NodeId node) {
        return get(Reservation.key(node)) instanceof Reservation it ? it.subnets() : 0;
    }

    /// The version for a new entry with this key, which saturates at `Long.MAX_VALUE`. In a crowded
    /// table it exceeds all other versions, so that entries dated in the future are dropped first.
    public long nextVersion(String key, long nowMillis) {
        boolean crowded = entries.size() > MAX_PER_KIND / 2;
        return entries.values().stream()
                .filter(held -> crowded || held.key().equals(key))
                .mapToLong(held -> Math.min(held.version(), Long.MAX_VALUE - 1) + 1)
                .reduce(nowMillis, Math::max);
    }

    /// Picks a subnet that no named network uses and that `free` accepts. The search starts at a
    /// hash of the name, so nodes that create networks concurrently usually pick the same subnet
    /// for the same name, and different subnets for different names.
    public OptionalInt pick(String name, IntPredicate free) {
        int start = LabelledHash.of(4, "warren network subnet", name.getBytes(US_ASCII))[0];
        return IntStream.range(0, NetworkEntry.SUBNETS)
                .map(i -> 1 + Math.floorMod(start + i, NetworkEntry.SUBNETS))
                .filter(subnet -> owner(subnet) == null)
                .filter(free)
                .findFirst();
    }

    public boolean isNews(NetworkEntry entry) {
        NetworkEntry held = get(entry.key());
        return held == null || OLDEST_FIRST.compare(entry, held) > 0;
    }

    public NetworkTable merge(List<? extends NetworkEntry> others) {
        Map<String, NetworkEntry> merged = new TreeMap<>(entries);
        others.forEach(
                entry -> merged.merge(entry.key(), entry, BinaryOperator.maxBy(OLDEST_FIRST)));
        for (List<NetworkEntry> kind :
                merged.values().stream()
                        .collect(Collectors.groupingBy(Object::getClass))
                        .values()) {
            kind.stream()
                    .sorted(OLDEST_FIRST.reversed())
                    .skip(MAX_PER_KIND)
                    .forEach(entry -> merged.remove(entry.key()));
        }
        return new NetworkTable(merged);
    }

    private <T extends NetworkEntry> Stream<T> all(Class<T> kind) {
        return entries.values().stream().filter(kind::isInstance).map(kind::cast);
    }
}
