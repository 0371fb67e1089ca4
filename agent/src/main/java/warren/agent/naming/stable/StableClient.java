// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.stable;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.firewall.StableRules;
import warren.cluster.node.OverlayNetwork;
import warren.control.text.NameHash;
import warren.net.IpAddress;

/// A network namespace that has asked for stable addresses. Confined to the loop `stable`.
final class StableClient {
    static final int MAX_NAMES = 64;

    /// What the agent knows about one service name.
    private static final class Name {
        final IpAddress address;

        /// The replicas in the rules that were last loaded; null until the name has had a rule.
        @Nullable List<IpAddress> replicas;

        /// The replicas to which flows may lead.
        private final Set<IpAddress> withFlows = new HashSet<>();

        /// Whether flows from before the agent's start may lead to further replicas.
        private boolean hasUnknownFlows;

        Name(IpAddress address) {
            this.address = address;
        }

        static Name restore(StableFile.Rule rule) {
            var name = new Name(rule.address());
            name.replicas = rule.replicas();
            name.hasUnknownFlows = true;
            return name;
        }

        boolean mustMoveFlows(Set<IpAddress> serving, CatchUp catchUp) {
            return hasUnknownFlows ? catchUp.knowsAllNames() : !serving.containsAll(withFlows);
        }

        void applied(Services.Replicas loaded, boolean flowsMoved) {
            replicas = loaded.selected();
            if (flowsMoved) {
                hasUnknownFlows = false;
                withFlows.clear();
            }
            withFlows.addAll(loaded.serving());
        }
    }

    /// A name lasts as long as the namespace, because a program may keep its address for that long.
    private final SortedMap<String, Name> names = new TreeMap<>();

    private final SequencedSet<Path> paths = new LinkedHashSet<>();
    private List<Container> attachments = List.of();

    /// Null if the client has been disconnected ever since the agent started.
    private @Nullable Container lastAttachment;

    private AddressTranslator.@Nullable Namespace namespace;

    /// What the last update has installed; null if that is unknown.
    private @Nullable List<StableRules.Translation> installed;

    /// Of the last update, if it has left flows in place.
    private Map<IpAddress, Set<IpAddress>> lastKeptFlows = Map.of();

    static StableClient restore(StableFile.Entry entry) {
        var client = new StableClient();
        client.paths.addAll(entry.paths());
        client.namespace = entry.namespace();
        entry.names().forEach((name, rule) -> client.names.put(name, Name.restore(rule)));
        return client;
    }

    /// Null until the namespace is known. Omits the names that no program has been given.
    StableFile.@Nullable Entry entry() {
        Map<String, StableFile.Rule> rules = new HashMap<>();
        names.forEach(
                (text, name) -> {
                    if (name.replicas != null) {
                        rules.put(text, new StableFile.Rule(name.address, name.replicas));
                    }
                });
        return namespace == null
                ? null
                : new StableFile.Entry(List.copyOf(paths), namespace, rules);
    }

    /// Notes that these attachments are in this client's namespace.
    void claim(List<Container> attached) {
        attached.forEach(it -> paths.add(it.netns()));
    }

    boolean owns(Container attachment) {
        return paths.contains(attachment.netns());
    }

    /// Takes this client's attachments from those of the node. A client without attachments keeps
    /// its names, because it may be connected again.
    ///
    /// @param all by the path of their namespace
    /// @return false if the namespace is gone
    boolean track(Map<Path, List<Container>> all, AddressTranslator translator) {
        List<Container> next =
                paths.stream()
                        .flatMap(it -> all.getOrDefault(it, List.of()).stream())
                        .sorted(Comparator.comparing(Container::name))
                        .toList();
        boolean same = !next.isEmpty() && keys(next).equals(keys(attachments));
        if (!next.isEmpty()) {
            lastAttachment = next.getFirst();
        }
        attachments = next;
        if (same && namespace != null) {
            return true;
        }
        AddressTranslator.Namespace now = translator.identify(path());
        if (now == null) {
            return !next.isEmpty();
        }
        if (namespace != null && !namespace.isSameAs(now)) {
            return false;
        }
        namespace = now;
        return true;
    }

    private static List<String> keys(List<Container> attached) {
        return attached.stream().map(Container::name).toList();
    }

    Path path() {
        return lastAttachment == null ? paths.getFirst() : lastAttachment.netns();
    }

    String title() {
        return lastAttachment == null ? path().toString() : lastAttachment.title();
    }

    /// The client's addresses on Warren's networks.
    List<IpAddress> ownAddresses() {
        return attachments.stream().map(Container::address).toList();
    }

    /// Assigns an address if the name has none. The address derives from the name, so even if the
    /// agent loses its file, the name gets the same address again, and another name almost
    /// certainly does not.
    ///
    /// @return false if the client has too many names
    boolean add(String name) {
        if (!names.containsKey(name) && names.size() < MAX_NAMES) {
            int hash = ByteBuffer.wrap(NameHash.sha256(name.getBytes(UTF_8))).getInt();
            List<IpAddress> taken = names.values().stream().map(it -> it.address).toList();
            IpAddress address;
            do {
                address =
                        IpAddress.v4((int) StableRules.RANGE.address().low() | (hash++ & 0xffffff));
            } while (taken.contains(address));
            names.put(name, new Name(address));
        }
        return names.containsKey(name);
    }

    /// Null unless a rule for the name has been loaded. A failed update leaves earlier rules in
    /// place.
    @Nullable IpAddress workingAddress(String text) {
        Name name = names.get(text);
        return name == null || name.replicas == null ? null : name.address;
    }

    /// What the client may be told without a look at its namespace. Immutable.
    ///
    /// @param attachments the objects in the map at that time
    /// @param addresses by name; see [#workingAddress]
    record Known(
            StableClient client, List<Container> attachments, Map<String, IpAddress> addresses) {}

    /// Has no addresses while the namespace's rules are unknown.
    Known known() {
        Map<String, IpAddress> addresses = new HashMap<>();
        if (installed != null) {
            names.keySet().forEach(it -> addresses.computeIfAbsent(it, this::workingAddress));
        }
        return new Known(this, attachments, addresses);
    }

    /// The state that the namespace should have.
    record Plan(AddressTranslator.Update update, Map<String, Services.Replicas> replicas) {}

    /// Null if there is nothing to configure.
    @Nullable Plan plan(Services services, CatchUp catchUp) {
        if (lastAttachment == null) {
            return null;
        }
        List<IpAddress> own = ownAddresses();
        List<StableRules.Translation> translations = new ArrayList<>();
        Map<String, Services.Replicas> planned = new HashMap<>();
        Map<IpAddress, Set<IpAddress>> keepFlows = new HashMap<>();
        for (String text : own.isEmpty() ? Set.<String>of() : names.keySet()) {
            Name name = Objects.requireNonNull(names.get(text));
            Services.Replicas replicas =
                    catchUp.correct(services.find(own, text), name.replicas, own);
            planned.put(text, replicas);
            translations.add(
                    new StableRules.Translation(
                            name.address,
                            source(own, replicas, catchUp.overlay()),
                            replicas.selected()));
            if (name.mustMoveFlows(replicas.serving(), catchUp)) {
                keepFlows.put(name.address, replicas.serving());
            }
        }
        return new Plan(
                new AddressTranslator.Update(
                        lastAttachment,
                        translations,
                        AddressTranslator.Change.between(installed, translations),
                        keepFlows),
                planned);
    }

    private static IpAddress source(
            List<IpAddress> own, Services.Replicas replicas, OverlayNetwork overlay) {
        return own.stream()
                .filter(
                        it ->
                                replicas.selected().stream()
                                        .limit(1)
                                        .map(overlay::around)
                                        .anyMatch(overlay.around(it)::equals))
                .findFirst()
                .orElse(own.getFirst());
    }

    /// Whether a plan has new rules, or flows to move that no earlier update has tried to move.
    boolean needsUpdate(Plan plan) {
        return plan.update.change() != AddressTranslator.Change.NONE
                || !(plan.update.keepFlows().isEmpty()
                        || plan.update.keepFlows().equals(lastKeptFlows));
    }

    /// Notes that the rules match a plan.
    ///
    /// @param flowsMoved false if the next plan must move the flows again
    void applied(Plan plan, boolean flowsMoved) {
        installed = plan.update.translations();
        lastKeptFlows = flowsMoved ? Map.of() : plan.update.keepFlows();
        plan.replicas.forEach(
                (text, replicas) -> {
                    Name name = Objects.requireNonNull(names.get(text));
                    name.applied(
                            replicas,
                            flowsMoved && plan.update.keepFlows().containsKey(name.address));
                });
    }

    void failed() {
        installed = null;
    }
}
