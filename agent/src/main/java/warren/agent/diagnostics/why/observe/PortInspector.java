// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.diagnostics.remote.Request;
import warren.agent.machine.container.AccessRule;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.PendingRule;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.HostPorts;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.naming.access.Admissions;
import warren.agent.naming.access.ClientSelector;
import warren.agent.naming.names.Names;
import warren.cluster.node.NodeAddress;
import warren.control.Diagnosis;
import warren.control.PortReport;
import warren.net.IpAddress;

/// Finds out whether this node's rules admit a connection, and whether anything listens for it.
/// Thread-safe.
public record PortInspector(
        Host host, LiveMap map, Names names, Supplier<Admissions> admissions, HostPorts hostPorts) {
    private static final String ABOUT = "rule";

    public PortReport handle(Request.Access request) {
        IpAddress target = request.target();
        Ports ports = request.ports();
        NetworkMap now = map.get();
        String here = now.own().name();
        IpAddress hostAddress = now.local().addresses().host();
        IpAddress source = request.container();
        String sender =
                source == null
                        ? now.name(Objects.requireNonNull(request.node()))
                        : Objects.requireNonNullElse(names.nameOf(source), source.toString());
        Container container = now.container(target);
        boolean toHost =
                target.equals(nodeAddress())
                        || (hostAddress != null && hostAddress.equals(now.ipv4(target)));
        boolean exempt =
                source == null
                        ? now.own().id().equals(request.node())
                        : source.equals(hostAddress) || source.equals(now.ipv4(target));
        CheckResult rule = CheckResult.passed(ABOUT, "no access rule applies");
        List<Ports> admitted = List.of(Ports.ALL);
        if (!exempt && container != null && container.rule() != null) {
            List<AccessRule.Entry> entries = admissions.get().admitting(container, source);
            admitted = entries.stream().map(AccessRule.Entry::ports).toList();
            String who = (source == null ? "node " : "") + sender;
            // A name that the rule already uses may cover all replicas of the client.
            who =
                    entries.stream()
                            .filter(it -> !it.isForAnyone())
                            .map(AccessRule.Entry::name)
                            .findFirst()
                            .orElse(who);
            rule =
                    decide(
                            container,
                            entries.stream().filter(it -> it.ports().overlaps(ports)).toList(),
                            who,
                            source,
                            ports);
        } else if (!exempt && toHost && ports.first() != 0 && !isServed(target, ports)) {
            rule =
                    CheckResult.failed(
                            ABOUT,
                            source == null
                                    ? HostPortProblems.closedToNodes(
                                            here,
                                            nodeAddress(),
                                            ports,
                                            isServed(nodeAddress(), ports))
                                    : HostPortProblems.closedToContainers(here, ports));
        }
        boolean admitsPing = admitted.stream().anyMatch(Ports.PING::overlaps);
        Integer substitute = admitsPing || ports.first() != 0 ? null : firstTcpPort(admitted);
        Ports tried = substitute == null ? ports : Ports.parse(":" + substitute + "/tcp");
        Listeners sockets =
                tried.first() != 0 && !rule.isBad() && (toHost || container != null)
                        ? listeners(sender, container, target, tried)
                        : null;
        return new PortReport(
                rule.toMessage(here),
                admitsPing,
                substitute,
                sockets == null ? null : Objects.toString(sockets.accepting(), null),
                sockets == null || substitute != null ? null : sockets.closed(),
                sockets == null ? null : sockets.overloaded());
    }

    private IpAddress nodeAddress() {
        return NodeAddress.of(map.get().cluster().id(), map.get().own().id());
    }

    private boolean isServed(IpAddress target, Ports ports) {
        return target.equals(nodeAddress())
                ? hostPorts.isOpenToNodes(
                        ports.first(), ports.protocols().contains(Ports.Protocol.TCP))
                : hostPorts.served().contains(ports.first());
    }

    private static @Nullable Integer firstTcpPort(List<Ports> admitted) {
        return admitted.stream()
                .filter(it -> it.protocols().contains(Ports.Protocol.TCP))
                .map(it -> Math.max(1, it.first()))
                .findFirst()
                .orElse(null);
    }

    /// Null if the container has just stopped. The other ports of a host are not disclosed.
    private @Nullable Listeners listeners(
            String client, @Nullable Container container, IpAddress target, Ports ports) {
        boolean tcp = ports.protocols().contains(Ports.Protocol.TCP);
        try {
            var sockets =
                    host.inside(container, () -> host.listeners(tcp)).stream()
                            .filter(it -> container != null || it.port() == ports.first())
                            .toList();
            return new Listeners(
                    sockets,
                    sockets.stream().anyMatch(it -> it.port() == ports.first())
                            ? List.of()
                            : host.inside(container, () -> host.listeners(!tcp)),
                    client,
                    container == null ? map.get().own().name() : container.title(),
                    target,
                    ports);
        } catch (IOException _) {
            return null;
        }
    }

    /// @param source null for a node
    private CheckResult decide(
            Container container,
            List<AccessRule.Entry> admitting,
            String who,
            @Nullable IpAddress source,
            Ports ports) {
        AccessRule rule = Objects.requireNonNull(container.rule());
        String name = container.title();
        if (container.rulePending()) {
            return CheckResult.failed(ABOUT, PendingRule.describe(container));
        }
        Diagnosis limit = admissions.get().limitProblem(container);
        if (limit != null) {
            return CheckResult.failed(ABOUT, limit);
        }
        if (!admitting.isEmpty()) {
            return CheckResult.passed(
                    ABOUT,
                    "the access rule of %s admits %s by \"%s\""
                            .formatted(name, who, new AccessRule(admitting)));
        }
        boolean listed =
                source != null
                        && rule.entries().stream()
                                .filter(it -> it.ports().overlaps(ports))
                                .filter(it -> !it.isForAnyone())
                                .map(
                                        it ->
                                                ClientSelector.of(
                                                        it,
                                                        container,
                                                        map.get().cluster().network()))
                                .flatMap(it -> it.find(names).stream())
                                .anyMatch(it -> it.address().equals(source));
        if (listed) {
            return CheckResult.failed(
                    ABOUT,
                    ConnectionProblems.unconfirmed(name, rule, who, ports, map.get().own().name()));
        }
        return CheckResult.failed(
                ABOUT,
                source == null
                        ? ConnectionProblems.denied(name, rule, who, ports, null)
                        : denied(container, rule, who, source, ports));
    }

    private Diagnosis denied(
            Container container, AccessRule rule, String who, IpAddress source, Ports ports) {
        String service = names.serviceNameOf(source);
        String project = container.names().project().name();
        if (service == null
                || !names.hasService(project, service)
                || !names.isInOtherProject(source, project)) {
            return ConnectionProblems.denied(
                    container.title(), rule, who, ports, Objects.requireNonNullElse(service, who));
        }
        String other = names.projectNameOf(source);
        return ConnectionProblems.deniedToOtherProject(
                container.title(),
                rule,
                who,
                ports,
                service,
                other == null ? who : service + "." + other);
    }
}
