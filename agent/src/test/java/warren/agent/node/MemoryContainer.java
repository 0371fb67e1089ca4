// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.host.MemoryHost;
import warren.agent.node.Agents.Agent;
import warren.agent.reconcile.Attachments;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.DetachRequest;
import warren.control.ProtectedAttachRequest;
import warren.control.Routes;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// A container of an agent in memory.
///
/// @param key what the agent knows it by, which is its name unless Docker attached it
/// @param rule null for none
record MemoryContainer(Agent agent, String key, String name, IpAddress address, String rule) {
    /// Interface names by key. Hashing them for every check took a third of a simulation's time.
    private static final Map<String, String> LINKS = new ConcurrentHashMap<>();

    static MemoryContainer start(Agent agent, String name, IpAddress wanted, String rule)
            throws IOException {
        String netns = "/run/netns/" + name;
        agent.host().containers().add(netns, name.hashCode());
        var request = new AttachRequest(name, netns, Objects.toString(wanted, null), null);
        Daemon api = agent.daemon();
        Attachment attached =
                rule == null
                        ? api.call(Routes.ATTACH, request)
                        : api.call(
                                Routes.ATTACH_PROTECTED, new ProtectedAttachRequest(request, rule));
        return new MemoryContainer(agent, name, name, IpAddress.parse(attached.address()), rule);
    }

    /// Attaches it as Docker does: the agent learns its name, and that it has no rule, only from
    /// [#announce].
    static MemoryContainer startUnnamed(Agent agent, String name, IpAddress wanted, String rule)
            throws IOException {
        String key = "(unnamed) " + name;
        Attachments attachments = agent.daemon().running().components().dataPlane.attachments;
        IpAddress address = attachments.reserve(key, wanted == null ? null : IpPrefix.of(wanted));
        attachments.assign(key, key, rule == null ? null : AccessRule.parse(rule));
        attachments.handOver(key, Path.of("/run/docker/netns", name));
        return new MemoryContainer(agent, key, name, address, rule);
    }

    /// Reports its name as an alias on the network `backend`.
    void announce() throws IOException {
        ContainerNames names = ContainerNames.of("app-" + name, List.of(name), "backend");
        Attachments attachments = agent.daemon().running().components().dataPlane.attachments;
        attachments.settleRules(Map.of(key, Optional.ofNullable(rule).map(AccessRule::parse)));
        attachments.setNames(Map.of(key, names));
    }

    void stop() throws IOException {
        if (key.equals(name)) {
            agent.daemon().call(Routes.DETACH, new DetachRequest(name));
        } else {
            agent.daemon().running().components().dataPlane.attachments.release(key);
        }
    }

    String link() {
        return LINKS.computeIfAbsent(key, _ -> hostInterface());
    }

    private String hostInterface() {
        return new Container(key, ContainerNames.of(name), Path.of("/"), null, address, "eth0")
                .hostInterface();
    }

    /// Whether the ruleset has a rule for this container, or keeps it closed.
    boolean isProtected() {
        AccessFilters filters = agent.host().filter().rules().access();
        return Stream.concat(filters.targets().stream(), filters.pending().stream())
                .anyMatch(it -> it.link().equals(link()));
    }

    /// Whether the kernels would deliver a new connection, on any port, if the underlay did. Sends
    /// nothing.
    boolean reaches(MemoryContainer target) {
        MemoryHost from = agent.host();
        MemoryHost to = target.agent.host();
        NftRuleset sender = from.filter().rules();
        AccessFilters receiver = to.filter().rules().access();
        boolean sends =
                sender.containers().stream()
                        .anyMatch(
                                it -> it.link().equals(link()) && it.addresses().contains(address));
        boolean arrives =
                from == to
                        || (!sender.access().quarantined().contains(address)
                                && to.tunnel()
                                        .publicKey()
                                        .equals(from.tunnel().route(target.address))
                                && from.tunnel().publicKey().equals(to.tunnel().route(address))
                                && (target.rule == null || !receiver.local().contains(address)));
        return sends
                && arrives
                && target.link().equals(to.kernel().route(target.address))
                && Stream.concat(receiver.targets().stream(), receiver.pending().stream())
                        .filter(it -> it.link().equals(target.link()))
                        .allMatch(
                                it ->
                                        it.permits().stream()
                                                .anyMatch(
                                                        permit ->
                                                                permit.sources() == null
                                                                        || permit.sources()
                                                                                .contains(
                                                                                        address)));
    }

    @Override
    public String toString() {
        return "%s %s on %s (%s)".formatted(name, address, agent.name(), rule);
    }
}
