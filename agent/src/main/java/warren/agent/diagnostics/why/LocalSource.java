// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.why.decide.Verdict;
import warren.agent.diagnostics.why.decide.WhyReport;
import warren.agent.diagnostics.why.observe.ConnectionProblems;
import warren.agent.diagnostics.why.observe.Observation;
import warren.agent.diagnostics.why.observe.Observer;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.diagnostics.why.resolve.ConnectionResolver;
import warren.agent.diagnostics.why.resolve.Destinations;
import warren.agent.diagnostics.why.resolve.Service;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Readiness;
import warren.agent.machine.dns.DnsProblems;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.dns.HostResolvers;
import warren.agent.machine.dns.ResolverFiles;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.naming.names.Names;
import warren.agent.reconcile.expose.ExposeProblems;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.net.IpAddress;
import warren.net.limit.TokenBucket;

/// Looks up a name as a container on this node would, and tries the connection to each replica.
/// Thread-safe.
final class LocalSource {
    private final ConnectionResolver resolver;
    private final Observer tester;
    private final Names names;

    /// The connections that this node tries for its own commands, and those for all other members.
    /// They are limited separately, so that no member can disable the local command.
    private final TokenBucket localLimit = newLimit();

    private final TokenBucket remoteLimit = newLimit();

    LocalSource(ConnectionResolver resolver, Observer tester) {
        this.resolver = resolver;
        this.tester = tester;
        this.names = resolver.names();
    }

    private static TokenBucket newLimit() {
        return new TokenBucket(200, TimeUnit.SECONDS.toNanos(1) / 20);
    }

    /// @param forMember whether another node has asked
    WhyReport test(Target source, Service service, boolean forMember) throws IOException {
        if (!tester.exists(source)) {
            return WhyReport.failure(ConnectionProblems.missing(source));
        }
        Container client = tester.container(source);
        if (client != null && client.isExposed()) {
            return WhyReport.failure(ExposeProblems.asSource(client.title()));
        }
        Destinations found = resolver.resolve(source, service).limited(service.name());
        List<WhyReport> parts = new ArrayList<>(List.of(WhyReport.notes(found.notes())));
        List<Connection> connections = found.connections();
        String name = found.dnsName();
        take(source, connections.size(), forMember);
        // As for an application, the DNS response waits until access rules admit the source.
        Diagnosis dns =
                client == null || name == null
                        ? null
                        : checkDns(source, client, name, service.stable());
        List<WhyReport> results =
                tryAll(connections, connections.size() == 1 ? _ -> true : toPausedReplica());

        if (dns == null
                && client != null
                && name != null
                && results.stream().allMatch(it -> it.isGood() || it.isClosedPort())
                && names.queryFailure(client, name, DnsQuery.AAAA) == null) {
            take(source, connections.size(), forMember);
            List<WhyReport> overIpv6 =
                    tryAll(
                            connections.stream()
                                    .map(it -> names.hasIpv6(it.address()) ? it.overIpv6() : it)
                                    .toList(),
                            toPausedReplica());
            results = WhyReport.ofBothVersions(results, overIpv6);
        }
        parts.addAll(results);
        parts.add(WhyReport.remarks(names.conflicts(service.baseName(), ProblemCode.NAME_SHARED)));
        IpAddress stable =
                client == null || name == null ? null : names.stableAddress(client, name);
        if (stable != null && dns == null && results.stream().allMatch(WhyReport::isGood)) {
            Optional.ofNullable(tester.testStableAddress(connections.getFirst(), stable))
                    .map(WhyReport::failure)
                    .ifPresent(parts::add);
        }
        if (dns != null) {
            // What breaks the connection, such as a lost route, may well break DNS too.
            boolean connects = results.stream().anyMatch(WhyReport::isGood);
            parts.add(connects ? WhyReport.failure(dns) : WhyReport.remarks(List.of(dns)));
        }
        return WhyReport.sum(parts);
    }

    /// @param thorough selects the connections whose ends are inspected even if they work
    private List<WhyReport> tryAll(List<Connection> connections, Predicate<Connection> thorough)
            throws IOException {
        return tester.client()
                .inParallel(connections, it -> decide(tester.test(it, thorough.test(it))));
    }

    WhyReport decide(Observation seen) {
        return new Verdict(seen).report(tester.map().get().own().name());
    }

    /// A paused container accepts connections, so only an inspection shows that transfers hang.
    private Predicate<Connection> toPausedReplica() {
        Set<String> paused =
                names.containers().stream()
                        .filter(it -> Readiness.PAUSED.label().equals(it.readiness()))
                        .map(it -> it.address())
                        .collect(Collectors.toSet());
        return it -> paused.contains(String.valueOf(tester.map().get().ipv4(it.address())));
    }

    private synchronized void take(Target source, int connections, boolean forMember)
            throws RefusedException {
        if (!(forMember ? remoteLimit : localLimit).take(connections, tester.host().nanoTime())) {
            throw RefusedException.of(
                    source.nodeName() + " has tried too many connections", "wait a few seconds");
        }
    }

    /// Null if the container can resolve the name.
    ///
    /// @param stable see [Service#stable]
    private @Nullable Diagnosis checkDns(
            Target source, Container client, String name, @Nullable String stable) {
        ResolverFiles files = resolver.filesOf(source);
        if (files.lacksServer()) {
            return DnsProblems.noServer(source.name());
        }
        List<IpAddress> servers = files.servers();
        if (!servers.isEmpty() && servers.stream().noneMatch(it -> mayAskWarren(client, it))) {
            return ConnectionProblems.otherResolver(source, servers.getFirst());
        }
        String failure = names.queryFailure(client, name, DnsQuery.A);
        if (failure != null) { // the C library repeats a query too
            failure = names.queryFailure(client, name, DnsQuery.A);
        }
        if (failure == null) {
            return null;
        }

        return stable != null
                        && names.queryFailure(client, stable + "." + Names.DOMAIN, DnsQuery.A)
                                == null
                ? ConnectionProblems.noStableAddress(source, stable)
                : ConnectionProblems.unresolved(source, name, failure);
    }

    /// Docker's resolver is on localhost. A server in another container may forward to Warren.
    private boolean mayAskWarren(Container client, IpAddress server) {
        return server.toInetAddress().isLoopbackAddress()
                || server.equals(NodeNetwork.GATEWAY_IPV4)
                || NodeNetwork.FURTHER_RESOLVERS.contains(server)
                || tester.map().get().owner(server) != null
                || (client.isCni() && isHostResolver(server));
    }

    /// Outside Docker, the queries to the host's servers are redirected too.
    private static boolean isHostResolver(IpAddress server) {
        try {
            return HostResolvers.ofContainers().contains(server);
        } catch (IOException _) {
            return false;
        }
    }
}
