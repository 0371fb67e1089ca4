// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import warren.control.AgentClient;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.PathInfo;
import warren.control.Routes;

/// Finds the nodes that depend on one entry point, from the paths that the members report.
final class DependentClients {
    /// The path between a possible client and a peer, as one of the two reports it.
    private record Report(String client, String peer, boolean fromClient, MatrixRow.Cell path) {
        /// Whether the peer is the entry point of the current or the last connection.
        boolean isToEntryPoint() {
            return path.pathInfo().peerRole()
                    == (fromClient ? PathInfo.Role.ENTRY_POINT : PathInfo.Role.CLIENT);
        }

        boolean hasPath() {
            return path.pathInfo().kind() != PathInfo.Kind.NONE;
        }

        boolean works() {
            return hasPath() && !path.down();
        }

        boolean worksDirectly() {
            PathInfo.Kind kind = path.pathInfo().kind();
            return works() && (kind == PathInfo.Kind.DIRECT || kind == PathInfo.Kind.VXLAN);
        }
    }

    private DependentClients() {}

    /// The IDs of those `others` that the removal of `entryPoint` would cut off.
    ///
    /// @param expiring the ephemeral nodes that are dead. They count only while their connection
    ///     works, as it does when only the agent is stopped
    static Set<String> find(
            AgentClient agent, String entryPoint, Set<String> others, Set<String> expiring)
            throws IOException {
        List<Report> paths = reports(agent, others, Set.of(entryPoint));
        List<Report> connections = paths.stream().filter(Report::isToEntryPoint).toList();
        Set<String> responded = clients(paths, Report::fromClient);
        Set<String> clients =
                clients(connections, it -> it.works() || !expiring.contains(it.client()));
        Set<String> connected = clients(connections, Report::works);
        Set<String> withPath = clients(connections, Report::hasPath);
        Set<String> dependent = new HashSet<>(clients);
        for (Report other : reports(agent, clients, others)) {
            boolean usesAnother = other.isToEntryPoint() && other.works();
            // An offline client can return to any entry point that reports it as a client.
            boolean knowsAnother =
                    !connected.contains(other.client())
                            && !other.fromClient()
                            && other.path().pathInfo().peerRole() == PathInfo.Role.CLIENT;
            // For example, a laptop has moved to a network with UDP since its entry point died.
            // A peer that did not respond may be a client in the same office.
            boolean needsNone =
                    !withPath.contains(other.client())
                            && other.fromClient()
                            && other.worksDirectly()
                            && responded.contains(other.peer())
                            && !clients.contains(other.peer());
            if (usesAnother || knowsAnother || needsNone) {
                dependent.remove(other.client());
            }
        }
        return dependent;
    }

    /// The IDs of those `nodes` that have a working direct path to one of the `peers`.
    static Set<String> reachedDirectly(AgentClient agent, Set<String> nodes, Set<String> peers)
            throws IOException {
        return clients(reports(agent, nodes, peers), Report::worksDirectly);
    }

    private static Set<String> clients(List<Report> reports, Predicate<Report> condition) {
        return reports.stream().filter(condition).map(Report::client).collect(Collectors.toSet());
    }

    /// Asks both ends of each path, because a busy node may not respond in time.
    private static List<Report> reports(AgentClient agent, Set<String> clients, Set<String> peers)
            throws IOException {
        List<Report> reports = new ArrayList<>();
        for (MatrixRow row : matrix(agent, clients, peers)) {
            row.cells().forEach(it -> reports.add(new Report(row.id(), it.id(), true, it)));
        }
        for (MatrixRow row : matrix(agent, peers, clients)) {
            row.cells().forEach(it -> reports.add(new Report(it.id(), row.id(), false, it)));
        }
        reports.removeIf(it -> !clients.contains(it.client()) || !peers.contains(it.peer()));
        return reports;
    }

    private static List<MatrixRow> matrix(AgentClient agent, Set<String> from, Set<String> to)
            throws IOException {
        List<MatrixRow> all = new ArrayList<>();
        for (List<String> rows : pages(from)) {
            for (List<String> columns : pages(to)) {
                all.addAll(agent.call(Routes.MATRIX, new MatrixRequest(rows, columns)));
            }
        }
        return all;
    }

    private static List<List<String>> pages(Set<String> ids) {
        return ids.stream().gather(Gatherers.windowFixed(MatrixRequest.MAX_NODES)).toList();
    }
}
