// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import warren.cluster.node.Member;

/// Asks another node to try the connections of its container. If that node is silent, the result is
/// a prediction. Thread-safe.
record RemoteSource(WhyRequests requests, ConnectionResolver resolver, PortChecks ports) {
    WhyReport test(Member node, Target source, Service service) throws IOException {
        String name = source.nodeName();
        WhyRequests.Response response = requests.send(node, source, service.toString());
        WhyReport report = response.report(name);
        return report != null
                ? report
                : predictAll(
                        source,
                        service,
                        "the agent of " + name + " does not answer",
                        response.path());
    }

    /// For a source whose node does not answer. Rules and ports are checked from here.
    private WhyReport predictAll(Target source, Service service, String reason, PathInspection path)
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
                        it -> predict(it, Reply.notTried(reason), path)));
        return WhyReport.sum(parts);
    }

    private WhyReport predict(Connection connection, Reply reply, PathInspection unasked) {
        PortChecks.State port = ports.check(connection);
        PathInspection path = port.forbids(connection) ? PathInspection.WORKING : unasked;
        return PathVerdict.predicted(connection, reply, port, path)
                .report(resolver.targets().node(null).name(), null);
    }
}
