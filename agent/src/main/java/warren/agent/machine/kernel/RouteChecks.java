// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.linux.route.Route;
import warren.linux.route.RtnetlinkConstants;
import warren.linux.route.Rule;
import warren.linux.route.RuleEntry;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Finds routes and rules of other programs that collide with a running node's prefixes.
///
/// A conflict is reported only if the kernel's own lookup bypasses one of Warren's routes. An
/// interface that is down has no routes, so it causes none.
public final class RouteChecks {
    private static final Set<Route.Type> REJECTING_ROUTES =
            Set.of(Route.Type.BLACKHOLE, Route.Type.UNREACHABLE, Route.Type.PROHIBIT);
    private static final Set<Rule.Action> REJECTING_RULES =
            Set.of(Rule.Action.BLACKHOLE, Rule.Action.UNREACHABLE, Rule.Action.PROHIBIT);

    private final Kernel kernel;
    private final Snapshot snapshot;
    private final HostNetwork host;
    private final List<RuleEntry> rules;

    /// By the command that removes the cause, so that each cause is reported once.
    private final Map<String, Diagnosis> found = new LinkedHashMap<>();

    private final Set<Route> conflicting = new HashSet<>();

    private RouteChecks(Kernel kernel) throws IOException {
        this.kernel = kernel;
        this.snapshot = kernel.everything();
        this.host = new HostNetwork(snapshot);
        this.rules = kernel.rules().stream().filter(it -> !PolicyRules.isOurs(it)).toList();
    }

    /// @param prefixes those of the overlay network and of the node addresses
    public static List<Diagnosis> problems(
            Kernel kernel, List<IpPrefix> prefixes, boolean allowOverlap) throws IOException {
        RouteChecks checks = new RouteChecks(kernel);
        for (IpPrefix prefix : prefixes) {
            List<Route> foreign = checks.host.foreignRoutes(prefix);
            checks.findConflicts(prefix, foreign);
            // The IPv6 prefixes are random, so no other network uses them.
            if (!allowOverlap && prefix.address().isV4()) {
                foreign.forEach(route -> checks.checkOverlap(prefix, route));
            }
        }
        return List.copyOf(checks.found.values());
    }

    private void findConflicts(IpPrefix prefix, List<Route> foreign) throws IOException {
        if (foreign.isEmpty()
                && rules.stream()
                        .noneMatch(entry -> REJECTING_RULES.contains(entry.rule().action()))) {
            return; // saves several lookups per peer
        }
        for (Route own : snapshot.routes()) {
            if (own.protocol() != RtnetlinkConstants.RTPROT_WARREN
                    || own.type() != Route.Type.UNICAST
                    || !prefix.contains(own.destination())) {
                continue;
            }
            for (IpAddress address : samples(own.destination(), foreign)) {
                Route taken = kernel.routeTo(address);
                if (taken != null && host.isOnOurLink(taken)) {
                    continue;
                }
                Optional<Route> culprit =
                        foreign.stream()
                                .filter(route -> route.destination().contains(address))
                                .filter(route -> canPrecede(route, own) && explains(route, taken))
                                .max(Comparator.comparing(route -> route.destination().length()));
                if (culprit.isPresent()) {
                    reportRoute(prefix, culprit.get());
                } else if (taken == null) {
                    reportRule(prefix, address);
                }
            }
        }
    }

    /// The start of `block`, and of each part of it that a route or rule singles out.
    private List<IpAddress> samples(IpPrefix block, List<Route> foreign) {
        Stream<IpPrefix> parts =
                Stream.concat(
                        foreign.stream().map(Route::destination),
                        rules.stream().map(RuleEntry::destination));
        return Stream.concat(Stream.of(block), parts.filter(block::contains))
                .map(IpPrefix::address)
                .distinct()
                .toList();
    }

    private static boolean canPrecede(Route route, Route own) {
        return route.table() != RtnetlinkConstants.RT_TABLE_MAIN
                || own.destination().contains(route.destination());
    }

    private static boolean explains(Route route, @Nullable Route taken) {
        if (taken == null) {
            return REJECTING_ROUTES.contains(route.type());
        }
        return switch (route.type()) {
            case LOCAL -> taken.type() == Route.Type.LOCAL;
            // A multipath route is listed without a link.
            case UNICAST ->
                    route.link() == taken.link()
                            || (route.link() == 0 && taken.type() == Route.Type.UNICAST);
            default -> false;
        };
    }

    private void reportRoute(IpPrefix prefix, Route route) {
        boolean inside = prefix.contains(route.destination());
        String command =
                inside
                        ? IpCommands.delete(route, snapshot)
                        : IpCommands.exempt(prefix, route.table());
        conflicting.add(route);
        Diagnosis conflict =
                ProblemCode.ROUTE_CONFLICT
                        .of("the route " + host.describe(route) + " takes overlay traffic")
                        .because("the kernel prefers that route to Warren's routes in " + prefix)
                        .fix(
                                inside
                                        ? "remove the route on this host"
                                        : "exempt the overlay from that table on this host");
        found.putIfAbsent(command, conflict.withCommand(command));
    }

    private void reportRule(IpPrefix prefix, IpAddress address) {
        Optional<RuleEntry> culprit =
                rules.stream()
                        .filter(entry -> REJECTING_RULES.contains(entry.rule().action()))
                        .filter(entry -> entry.destination().contains(address))
                        .max(Comparator.comparing(entry -> entry.destination().length()));
        if (culprit.isPresent()) {
            String command = IpCommands.delete(culprit.get());
            found.putIfAbsent(
                    command,
                    rejectingRule(prefix, culprit.get().rule().priority()).withCommand(command));
        }
    }

    private static Diagnosis rejectingRule(IpPrefix prefix, long priority) {
        return ProblemCode.ROUTE_CONFLICT
                .of("the routing rule with priority " + priority + " rejects overlay traffic")
                .because("the rule matches addresses in " + prefix)
                .fix("remove the rule on this host");
    }

    private void checkOverlap(IpPrefix prefix, Route route) {
        if (HostNetwork.isDefault(route)
                || route.type() == Route.Type.BROADCAST
                || conflicting.contains(route)) {
            return;
        }
        String command = IpCommands.delete(route, snapshot);
        Diagnosis finding =
                ProblemCode.ROUTE_OVERLAP
                        .of("this host has a route that overlaps the overlay network")
                        .because("the route is " + host.describe(route))
                        .fix(
                                "if nothing else uses %s, set `allow-overlap = on` in agent.conf and restart the agent"
                                        .formatted(prefix))
                        .fix("remove the route on this host");
        // The host may depend on a wider route, so do not offer to delete it.
        found.putIfAbsent(
                command,
                prefix.contains(route.destination()) ? finding.withCommand(command) : finding);
    }
}
