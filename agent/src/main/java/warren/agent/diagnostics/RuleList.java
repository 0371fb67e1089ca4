// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.machine.container.Protection;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.names.Names;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.control.ContainerRule;
import warren.net.IpAddress;

/// Collects the access rules of all containers. Gossip only says which containers have a rule, so
/// their nodes are asked for each rule's text. Thread-safe; blocks.
record RuleList(Host host, LiveMap map, Names names, DiagnosticClient client) {
    /// The number of rules per response, which limits a response to 25 kB.
    private static final int PAGE = 16;

    /// Only several rules together can be longer.
    private static final int MAX_TEXT = 1500;

    /// How many nodes are asked at once, each on its own thread.
    private static final int THREADS = 32;

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    List<ContainerRule> collect() {
        NetworkMap now = map.get();
        Map<NodeId, List<IpAddress>> byNode = new TreeMap<>();
        for (IpAddress address : names.withRules()) {
            NodeId owner = now.restricted(address) == null ? now.owner(address) : null;
            NodeId node = Objects.requireNonNullElse(owner, now.own().id());
            byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(address);
        }
        long deadlineNanos = host.nanoTime() + TIMEOUT.toNanos();
        Map<NodeId, List<ContainerRule>> fetched =
                client.inPool(
                        List.copyOf(byNode.keySet()),
                        THREADS,
                        TIMEOUT,
                        it -> fetch(it, byNode.getOrDefault(it, List.of()), deadlineNanos));
        List<ContainerRule> all = new ArrayList<>();
        // After the deadline, `fetch` lists the containers without their rules.
        byNode.forEach(
                (node, addresses) ->
                        all.addAll(
                                Objects.requireNonNullElseGet(
                                        fetched.get(node),
                                        () -> fetch(node, addresses, host.nanoTime()))));
        return all;
    }

    private List<ContainerRule> fetch(NodeId node, List<IpAddress> addresses, long deadlineNanos) {
        List<ContainerRule> all = new ArrayList<>();
        boolean responds = true;
        var pages = addresses.stream().map(String::valueOf).gather(Gatherers.windowFixed(PAGE));
        for (List<String> page : pages.toList()) {
            List<ContainerRule> found =
                    (responds && host.nanoTime() - deadlineNanos < 0) ? request(node, page) : null;
            responds = found != null;
            if (found == null) {
                page.forEach(
                        it -> all.add(new ContainerRule(node.toString(), it, null, List.of())));
            } else {
                found.stream()
                        .filter(it -> page.contains(it.address()))
                        .map(
                                it ->
                                        new ContainerRule(
                                                node.toString(),
                                                it.address(),
                                                it.allow(),
                                                it.networkRules()))
                        .forEach(all::add);
            }
        }
        return all;
    }

    private @Nullable List<ContainerRule> request(NodeId node, List<String> addresses) {
        if (node.equals(map.get().own().id())) {
            return handle(addresses);
        }
        Member member = map.get().member(node);
        return member == null || member.state() == MemberState.DEAD
                ? null
                : client.request(
                        member, new Request.Rules(addresses), DiagnosticClient.REQUEST_TIMEOUT);
    }

    /// See [Request.Rules].
    List<ContainerRule> handle(List<String> addresses) {
        List<String> wanted = addresses.stream().limit(PAGE).toList();
        String self = map.get().own().id().toString();
        return map.get().local().restricted().stream()
                .filter(
                        it ->
                                it.protection().hasRules()
                                        && wanted.contains(it.address().toString()))
                .map(
                        it ->
                                new ContainerRule(
                                        self,
                                        it.address().toString(),
                                        text(it.protection()),
                                        it.protection().networkRules()))
                .toList();
    }

    private static String text(Protection protection) {
        String text = protection.text();
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "...";
    }
}
