// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.names;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ContainerNames;
import warren.agent.machine.dns.DnsHeader;
import warren.agent.machine.dns.DnsListeners;
import warren.agent.machine.dns.DnsProblems;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.dns.ResolverFiles;
import warren.cluster.node.NamedAddress;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// The DNS part of `warren doctor`: real queries from inside the containers' namespaces.

record DnsCheck(DnsListeners listeners) {
    private static final String ABOUT = "DNS";

    List<CheckResult> run(LocalNames local) {
        List<Container> containers =
                local.containers().values().stream()
                        .filter(container -> !local.starting().contains(container.address()))
                        .sorted(Comparator.comparing(Container::title))
                        .toList();
        List<CheckResult> results = new ArrayList<>();
        results.add(checkAll(containers, local.markers()));
        // If devices are affected, Names.problems reports that as a failure.
        String impact =
                listeners.servesDevices()
                        ? "; only programs on the host and Docker's --dns 169.254.1.1 need it"
                        : "";
        for (String problem : listeners.hostProblems()) {
            results.add(CheckResult.inconclusive("host DNS", problem + impact));
        }
        return results;
    }

    private CheckResult checkAll(List<Container> containers, OwnMarkers markers) {
        List<Diagnosis> problems = listeners.problems();
        if (!problems.isEmpty()) {
            return CheckResult.failed(ABOUT, problems.getFirst());
        }
        if (containers.isEmpty()) {
            return CheckResult.inconclusive(ABOUT, "not tested: this node has no containers");
        }
        for (Container container : containers) {
            Diagnosis problem = check(container, markers.withheldFrom(container.address()));
            if (problem != null) {
                return CheckResult.failed(ABOUT, problem);
            }
        }
        return CheckResult.passed(ABOUT, "every container resolves its own name, over UDP and TCP");
    }

    /// Looks up the container's own name under our domain, which no other resolver knows. A
    /// container whose names may lead nowhere looks up the domain itself.
    private @Nullable Diagnosis check(Container container, Set<String> withheld) {
        if (container.isUnnamed()) {
            return unnamed(container.address());
        }
        if (ResolverFiles.ofPodman(container).lacksServer()) {
            return DnsProblems.noServer(container.title());
        }
        String own = NamedAddress.ofTitle(container.title()) + "." + Names.DOMAIN;
        boolean hasName = ContainerNames.isDomainName(own) && withheld.isEmpty();
        String name = hasName ? own : Names.DOMAIN;
        for (boolean tcp : new boolean[] {false, true}) {
            try {
                byte[] response =
                        listeners.queryFrom(container, DnsQuery.of(name, DnsQuery.A, tcp));
                if (DnsHeader.code(response) != DnsHeader.NOERROR
                        || (hasName && DnsHeader.answerCount(response) == 0)) {
                    return otherServer(container.title(), name, tcp);
                }
            } catch (IOException e) {
                String reason = Objects.requireNonNullElse(e.getMessage(), "port unreachable");
                return noResponse(container.title(), name, tcp, reason);
            }
        }
        return null;
    }

    static Diagnosis unnamed(IpAddress address) {
        return ProblemCode.DNS_FAILED
                .of("Docker has not reported the name of the container at " + address)
                .fix("check the setting `docker-socket` in agent.conf");
    }

    static Diagnosis otherServer(String container, String name, boolean tcp) {
        return unresolved(container, name, tcp)
                .because("another server responds instead of the agent")
                .fix(
                        "wait a minute for the agent to restore the container's nftables table warren_dns");
    }

    static Diagnosis noResponse(String container, String name, boolean tcp, String reason) {
        return unresolved(container, name, tcp)
                .because("the query failed: " + reason)
                .fix(
                        "if a program has flushed nftables in the container, wait a minute for the agent to restore the table warren_dns")
                .fix("make the container's firewall allow loopback traffic")
                .fix("restore the container's routes");
    }

    private static Diagnosis unresolved(String container, String name, boolean tcp) {
        return ProblemCode.DNS_FAILED.of(
                "container %s cannot resolve %s over %s"
                        .formatted(container, name, tcp ? "TCP" : "UDP"));
    }
}
