// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import warren.agent.problem.Refusal;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;

/// Asks another node to try the connections of its container. If that node cannot, the result is a
/// prediction. Thread-safe.
record RemoteSource(WhyRequests requests, ConnectionResolver resolver, PortChecks ports) {
    WhyReport test(Member node, Target source, Service service) throws IOException {
        String name = source.nodeName();
        if (!node.record().supports(Capability.CONNECTION_TESTS)) {
            String stable = service.stable();
            if (stable != null) { // both features came with the same release
                throw Refusal.of(
                        name
                                + " runs an older version of Warren, so stable names do not resolve there",
                        "upgrade " + name + ", or use the name " + stable);
            }
            return predictAll(
                    source,
                    service,
                    name + " runs an older version of Warren",
                    new OlderSource(requests, node)::checkPath);
        }
        WhyRequests.Response response = requests.send(node, source, service.toString());
        WhyReport report = response.report(name);
        return report != null
                ? report
                : predictAll(
                        source,
                        service,
                        "the agent of " + name + " does not answer",
                        _ -> response.path());
    }

    /// For a source whose node cannot try its connections. Rules and ports are checked from here.
    private WhyReport predictAll(
            Target source,
            Service service,
            String reason,
            Replicas.Work<Connection, PathInspection> paths)
            throws IOException {
        Destinations found = resolver.resolve(source, service);
        List<WhyReport> parts =
                new ArrayList<>(found.notes().stream().map(WhyReport::note).toList());
        List<Connection> connections =
                Replicas.limit(
                        found.connections(), Replicas.MAX_DESTINATIONS, service.name(), parts);
        parts.addAll(
                Replicas.inParallel(
                        ports.client(),
                        connections,
                        it -> predict(it, Reply.notTried(reason), paths)));
        return WhyReport.sum(parts);
    }

    private WhyReport predict(
            Connection connection, Reply reply, Replicas.Work<Connection, PathInspection> paths)
            throws IOException {
        PortChecks.State port = ports.check(connection);
        PathInspection path =
                port.forbids(connection) ? PathInspection.WORKING : paths.on(connection);
        return PathVerdict.predicted(connection, reply, port, path)
                .report(resolver.targets().node(null).name(), null);
    }
}
