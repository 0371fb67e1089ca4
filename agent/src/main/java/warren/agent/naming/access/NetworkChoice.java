// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.AccessRule;
import warren.agent.membership.feature.NodeCore;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.network.NetworkTable;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.OverlayNetwork;
import warren.control.ClusterContainer;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.NameList;
import warren.control.text.RuleText;

/// Checks what the commands that grant access say about networks and their names. Thread-safe.
public record NetworkChoice(NodeCore core, Names names) {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Waits for the first sync after a start, which brings other nodes' networks and names.
    public void awaitFirstSync() {
        core.host().await(core.gossip().names()::isCurrent, POLL_NANOS, CATCH_UP_NANOS);
    }

    /// The containers, devices and exposed machines of other nodes that have this name.
    public List<ClusterContainer> onOtherNodes(String name) {
        awaitFirstSync();
        return names.containers().stream()
                .filter(
                        it ->
                                it.name().equalsIgnoreCase(name)
                                        && !it.nodeId().equals(core.self().toString()))
                .toList();
    }

    /// @param text a network's name or subnet; null for the default network
    public ContainerNetwork parse(@Nullable String text) throws RefusedException {
        OverlayNetwork overlay = core.cluster().network();
        NetworkTable table = core.gossip().networks().table();
        if (text == null || text.equals(Names.COMMON_NETWORK) || text.equals(overlay.toString())) {
            return overlay.common();
        }
        NetworkEntry.Definition named = definition(text, table);
        if (named == null && text.equalsIgnoreCase(Names.COMMON_NETWORK)) {
            return overlay.common();
        }
        if (named != null) {
            if (table.conflict(named) != null) {
                throw RefusedException.of(
                        "network " + text + " is disabled, because another has its subnet",
                        "see `warren network list`");
            }
            return new ContainerNetwork(overlay, named.subnet());
        }
        int number = overlay.isolatedNumber(text);
        if (number == 0) {
            throw RefusedException.of(
                    "there is no network named " + text,
                    "give a name from `warren network list`, or an isolated subnet");
        }
        return new ContainerNetwork(overlay, number);
    }

    /// The network with exactly this name, or else the only network whose name matches if case is
    /// ignored.
    private static NetworkEntry.@Nullable Definition definition(String name, NetworkTable table) {
        if (table.get(name) instanceof NetworkEntry.Definition exact) {
            return exact;
        }
        List<NetworkEntry.Definition> similar =
                table.definitions().stream()
                        .filter(it -> it.name().equalsIgnoreCase(name))
                        .toList();
        return similar.size() == 1 ? similar.getFirst() : null;
    }

    /// How many containers and devices on a network a name in a rule stands for.
    public int count(String name, ContainerNetwork network) {
        var selector =
                new ClientSelector(name, network, NamedAddress.ofTitle(names.title(network)), "");
        return (int) selector.find(names).stream().map(NamedAddress::address).distinct().count();
    }

    /// The other networks on which a container or device has the name.
    public List<String> otherNetworksWith(String name, List<ContainerNetwork> chosen) {
        OverlayNetwork overlay = core.cluster().network();
        return IntStream.concat(
                        IntStream.of(0),
                        core.gossip().networks().table().definitions().stream()
                                .mapToInt(NetworkEntry.Definition::subnet))
                .distinct()
                .mapToObj(it -> new ContainerNetwork(overlay, it))
                .filter(it -> !chosen.contains(it) && count(name, it) > 0)
                .map(names::title)
                .toList();
    }

    /// For a command without `--network`. Refuses a name that exists only on other networks,
    /// because the command would succeed, and yet have no effect.
    public void requireOnDefaultNetwork(String name) throws RefusedException {
        ContainerNetwork common = core.cluster().network().common();
        List<String> others =
                count(name, common) > 0 ? List.of() : otherNetworksWith(name, List.of(common));
        if (!others.isEmpty()) {
            throw Diagnosis.of(
                            "%s is on network %s, and not on the default network"
                                    .formatted(name, NameList.all(others)))
                    .fix("add `--network %s`".formatted(others.getFirst()))
                    .fix(
                            "if you mean a later container on the default network, add `--network %s`"
                                    .formatted(Names.COMMON_NETWORK))
                    .refusal();
        }
    }

    /// Refuses the name of a new device or exposed machine if DNS would return a second address.
    public void requireUnused(String name, ContainerNetwork network) throws RefusedException {
        if (names.isTaken(name, network)) {
            throw RefusedException.of(
                    "a container, node or device on this network is already named " + name,
                    "choose another name");
        }
    }

    /// One warning for each name in a rule that nothing on these networks has yet.
    public List<String> warnings(AccessRule rule, List<ContainerNetwork> networks) {
        List<String> all = new ArrayList<>();
        Stream.ofNullable(RuleText.wildcardWarning(rule.toString())).forEach(all::add);
        rule.names().forEach(it -> Stream.ofNullable(absence(it, networks)).forEach(all::add));
        return all;
    }

    /// Null if a container or device on one of these networks has the name.
    public @Nullable String absence(String name, List<ContainerNetwork> networks) {
        if (networks.stream().anyMatch(it -> count(name, it) > 0)) {
            return null;
        }
        Diagnosis hidden = names.hidden(name);
        if (hidden != null) {
            return hidden.cause();
        }
        List<String> others = otherNetworksWith(name, networks);
        return "nothing on %s %s is named %s yet%s"
                .formatted(
                        networks.size() == 1 ? "network" : "networks",
                        NameList.all(networks.stream().map(names::title).toList()),
                        name,
                        others.isEmpty()
                                ? ""
                                : "; that name exists on network " + NameList.all(others));
    }
}
