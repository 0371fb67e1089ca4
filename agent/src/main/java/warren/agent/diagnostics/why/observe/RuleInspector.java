// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.AppliedRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.PendingRule;
import warren.agent.machine.container.Ports;
import warren.agent.machine.device.Device;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.access.Admissions;
import warren.agent.naming.access.ClientSelector;
import warren.agent.naming.names.NameProblems;
import warren.agent.naming.names.Names;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// Explains what the rules of this node's containers and devices do with one connection.
record RuleInspector(NetworkMap map, Names names, Admissions admissions, Instant now) {
    /// The ports at which all of the target's rules admit a client.
    ///
    /// @param source null for a node
    List<Ports> admittedPorts(Restricted target, @Nullable IpAddress source) {
        List<Ports> common = List.of(Ports.ALL);
        for (AppliedRule applied : target.protection().rules()) {
            common =
                    Ports.common(
                            admissions.admitting(target.address(), applied.rule(), source).stream()
                                    .map(AccessRule.Entry::ports)
                                    .toList(),
                            common);
        }
        return common;
    }

    /// Whether a rule of the target admits the client by name, and not only by `*`.
    boolean listsClient(@Nullable Restricted target, @Nullable IpAddress source, Ports ports) {
        return target != null
                && target.protection().rules().stream()
                        .flatMap(
                                it ->
                                        admissions
                                                .admitting(target.address(), it.rule(), source)
                                                .stream())
                        .anyMatch(
                                it ->
                                        !it.isForAnyone()
                                                && (ports.first() == 0
                                                        || it.ports().overlaps(ports)));
    }

    /// Reports the first rule that refuses the client.
    ///
    /// @param source null for a node
    CheckResult check(Restricted target, String sender, @Nullable IpAddress source, Ports ports) {
        Container container = map.container(target.address());
        Diagnosis closed =
                container != null && target.protection().pending()
                        ? PendingRule.describe(container)
                        : admissions.limitProblem(target);
        if (closed != null) {
            return CheckResult.failed(PortInspector.ABOUT, closed);
        }
        String who = (source == null ? "node " : "") + sender;
        List<String> reasons = new ArrayList<>();
        for (AppliedRule applied : target.protection().rules()) {
            List<AccessRule.Entry> entries =
                    admissions.admitting(target.address(), applied.rule(), source);
            // A name that the rule already uses may cover all replicas of the client.
            who =
                    entries.stream()
                            .filter(it -> !it.isForAnyone())
                            .map(AccessRule.Entry::name)
                            .findFirst()
                            .orElse(who);
            List<AccessRule.Entry> admitting =
                    entries.stream().filter(it -> it.ports().overlaps(ports)).toList();
            if (admitting.isEmpty()) {
                return CheckResult.failed(
                        PortInspector.ABOUT,
                        explain(refusal(target, applied, who, ports), target, source));
            }
            reasons.add("\"" + new AccessRule(admitting) + "\"" + Refusal.origin(applied));
        }
        return CheckResult.passed(
                PortInspector.ABOUT,
                "the access rule of %s admits %s by %s"
                        .formatted(target.title(), who, String.join(", and by ", reasons)));
    }

    private Refusal refusal(Restricted target, AppliedRule applied, String who, Ports ports) {
        String network = names.title(map.cluster().network().around(target.address()));
        boolean isNamed = network.equals(Names.COMMON_NETWORK) || NetworkEntry.isName(network);
        Container container = map.container(target.address());
        String service = names.serviceNameOf(target.address());
        String subject =
                service == null
                        ? NamedAddress.ofTitle(target.title())
                        : service + "." + target.project();
        // Only a further rule replaces that of a former name.
        boolean isUseless =
                applied.isFormer() && target.protection().networkRules().contains(subject);
        return new Refusal(
                target.title(),
                subject,
                isNamed && !isUseless ? network : null,
                container != null && !container.isExposed(),
                applied,
                who,
                ports);
    }

    private Diagnosis explain(Refusal refusal, Restricted target, @Nullable IpAddress source) {
        if (source == null) {
            return refusal.denied(null);
        }
        boolean listed =
                refusal.applied().rule().entries().stream()
                        .filter(it -> it.ports().overlaps(refusal.ports()) && !it.isForAnyone())
                        .flatMap(
                                it ->
                                        ClientSelector.of(it, target, map.cluster().network())
                                                .find(names)
                                                .stream())
                        .anyMatch(it -> it.address().equals(source));
        if (listed) {
            return refusal.unconfirmed(map.own().name());
        }
        String service = names.serviceNameOf(source);
        NodeId owner = map.owner(source);
        boolean isOnWorker = map.isOtherWorker(owner);
        String name = isOnWorker ? names.nameOf(source) : refusal.client();
        if (name == null) {
            return refusal.deniedToHiddenClient(
                    NameProblems.hidden(
                            map.name(Objects.requireNonNull(owner)),
                            List.of(names.hiddenTitleOf(source))));
        }
        if (service == null) {
            return refusal.denied(name);
        }
        String client =
                Objects.requireNonNullElse(
                        names.addresses().forRules().ruleName(source, target.address()), name);
        String project = Objects.requireNonNullElse(target.project(), "");
        return !project.isEmpty()
                        && names.hasService(project, service)
                        && names.isInOtherProject(source, project)
                ? refusal.deniedToOtherProject(service, isOnWorker ? null : client)
                : refusal.denied(client);
    }

    /// Null unless the source is a limited device on this node that may not make the connection.
    @Nullable CheckResult checkReach(Connection connection) {
        IpAddress source = connection.from().workload();
        Device device = source == null ? null : map.device(source);
        AccessRule reach = device == null ? null : device.reach();
        if (device == null || reach == null) {
            return null;
        }
        boolean toGateway = connection.to().isNode() && connection.to().node() == null;
        Ports ports = connection.ports();
        boolean listed =
                admissions
                        .admitting(device.address(), reach, map.ipv4(connection.address()))
                        .stream()
                        .anyMatch(it -> it.ports().overlaps(ports));
        return listed && !toGateway
                ? null
                : CheckResult.failed(
                        PortInspector.ABOUT,
                        ReachProblems.outOfReach(
                                        device.attachmentsIn(map.local().devices()),
                                        connection,
                                        now)
                                .on(map.own().name()));
    }
}
