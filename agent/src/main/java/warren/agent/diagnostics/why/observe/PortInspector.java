// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.why.resolve.HostAddresses;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.container.Ports;
import warren.agent.machine.firewall.HostPorts;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Restricted;
import warren.agent.naming.access.Admissions;
import warren.agent.naming.names.Names;
import warren.agent.reconcile.expose.ExposeProblems;
import warren.agent.reconcile.expose.TargetProbe;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.control.Diagnosis;
import warren.control.PortReport;
import warren.net.IpAddress;

/// Finds out whether this node's rules admit a connection, and whether anything listens for it.
/// Thread-safe.
public record PortInspector(
        Host host, LiveMap map, Names names, Supplier<Admissions> admissions, HostPorts hostPorts) {
    static final String ABOUT = "rule";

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
                        || (hostAddress != null && hostAddress.equals(now.ipv4(target)))
                        || (container == null
                                && source != null
                                && now.container(source) != null
                                && HostAddresses.isOnUnderlay(host, target));
        boolean exempt =
                source == null
                        ? now.own().id().equals(request.node())
                        : source.equals(hostAddress) || source.equals(now.ipv4(target));
        NodeId from = source == null ? request.node() : now.owner(source);
        String worker = from != null && now.isOtherWorker(from) ? now.name(from) : null;
        CheckResult rule = CheckResult.passed(ABOUT, "no access rule applies");
        List<Ports> admitted = List.of(Ports.ALL);
        Restricted restricted = now.restricted(target);
        if (!exempt && restricted != null && restricted.protection().hasRules()) {
            RuleInspector inspector = rules();
            admitted = inspector.admittedPorts(restricted, source);
            rule = inspector.check(restricted, sender, source, ports);
        } else if (worker != null
                && toHost
                && ports.first() != 0
                && !hostPorts.isOwnPort(
                        ports.first(), ports.protocols().contains(Ports.Protocol.TCP))) {
            rule = CheckResult.failed(ABOUT, HostPortProblems.closedToWorkers(here, worker, ports));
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
        ExposedMachine exposed = container == null ? null : now.local().machineBehind(container);
        if (worker != null
                && exposed != null
                && !rule.isBad()
                && !rules().listsClient(restricted, source, ports)) {
            rule =
                    CheckResult.failed(
                            ABOUT, HostPortProblems.machineClosedToWorkers(exposed.name(), worker));
        }
        Integer substitute = null;
        if (ports.first() == 0 && exposed != null) { // its namespace answers pings itself
            substitute = firstTcpPort(Ports.common(exposed.ports(), admitted));
        } else if (ports.first() == 0 && !admitsPing) {
            substitute = firstTcpPort(admitted);
        }
        Ports tried = substitute == null ? ports : Ports.parse(":" + substitute + "/tcp");
        if (container != null && exposed != null) {
            Forwarding found = forwarding(exposed, container, tried, !rule.isBad());
            return new PortReport(
                    rule.toMessage(here),
                    admitsPing,
                    substitute,
                    found.accepting,
                    found.closed,
                    null);
        }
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

    /// @param accepting the machine's address, if it has accepted a connection
    private record Forwarding(@Nullable String accepting, @Nullable Diagnosis closed) {}

    private Forwarding forwarding(
            ExposedMachine machine, Container forwarder, Ports tried, boolean admitted) {
        if (tried.first() != 0 && !machine.forwards(tried)) {
            return new Forwarding(null, ExposeProblems.notForwarded(machine, tried));
        }
        if (tried.first() == 0 || !admitted || !tried.protocols().contains(Ports.Protocol.TCP)) {
            return new Forwarding(null, null);
        }
        Diagnosis closed = new TargetProbe(host).test(machine, forwarder, tried.first());
        return new Forwarding(closed == null ? machine.target().toString() : null, closed);
    }

    RuleInspector rules() {
        return new RuleInspector(map.get(), names, admissions.get(), host.instant());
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
}
