// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Ports;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.problem.Refusal;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;
import warren.control.MemberQuestion;
import warren.control.Message;
import warren.control.api.WhyDetail;

/// Asks another node to try the connections of its container. If that node cannot, the result is a
/// prediction. Thread-safe.
record RemoteSource(
        DiagnosticClient client,
        TargetResolver targets,
        ConnectionResolver resolver,
        PortChecks ports,
        LocalSource local) {
    /// How long another node may take for all its tests, on a fast path.
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(40);

    /// How long to wait for a node that does not even answer an echo request.
    private static final Duration SILENT_TIMEOUT = Duration.ofSeconds(2);

    WhyReport test(Member node, Target source, Service service) throws IOException {
        String name = source.nodeName();
        if (!node.record().supports(Capability.CONNECTION_TESTS)) {
            return predictAll(
                    source,
                    service,
                    name + " runs an older version of Warren",
                    new OlderSource(this, node)::checkPath);
        }
        Response response = request(node, source, service.toString());
        WhyDetail detail = response.detail;
        if (detail == null) {
            return predictAll(
                    source,
                    service,
                    "the agent of " + name + " does not answer",
                    _ -> response.path);
        }
        if (detail.headline() == null) {
            throw Refusal.of(detail.explanation().verdict(), null);
        }
        // Without a node, a problem and its commands would appear to come from this agent.
        return WhyReport.of(detail).foundBy(name);
    }

    /// For a source whose node cannot try its connections. Rules and ports are checked from here.
    private WhyReport predictAll(
            Target source,
            Service service,
            String reason,
            Replicas.Work<Connection, PathState> paths)
            throws IOException {
        ConnectionResolver.Destinations found = resolver.resolve(source, service);
        List<WhyReport> parts =
                new ArrayList<>(found.notes().stream().map(WhyReport::note).toList());
        List<Connection> connections =
                Replicas.limit(
                        found.connections(), Replicas.MAX_DESTINATIONS, service.name(), parts);
        parts.addAll(
                Replicas.inParallel(
                        client, connections, it -> predict(it, Reply.notTried(reason), paths)));
        return WhyReport.sum(parts);
    }

    private WhyReport predict(
            Connection connection, Reply reply, Replicas.Work<Connection, PathState> paths)
            throws IOException {
        PortChecks.State port = ports.check(connection);
        PathState path = port.forbids(connection) ? PathState.WORKING : paths.on(connection);
        return PathVerdict.predicted(connection, reply, port, path)
                .report(targets.node(null).name(), null);
    }

    /// @param detail null if the node does not answer
    /// @param path explains why the node does not answer
    record Response(@Nullable WhyDetail detail, PathState path) {}

    Response request(Member node, Target source, String to) throws IOException {
        var request =
                MemberQuestion.about(
                        MemberQuestion.Ask.WHY, Objects.toString(source.workload(), ""), to);
        byte[] json = client.requestWhileRunning(node, request, SILENT_TIMEOUT, REMOTE_TIMEOUT);
        if (json == null) {
            WhyReport toNode =
                    local.test(
                            targets.node(null),
                            new Service(node.id().toString(), Ports.ALL),
                            /* forMember= */ false);
            if (!toNode.causes().isEmpty()) {
                return new Response(null, PathState.unasked(toNode));
            }
            json = client.request(node, request, REMOTE_TIMEOUT); // the agent was only busy
        }
        if (json == null) {
            throw Refusal.of(
                    "the agent of " + source.nodeName() + " runs, but its report has not arrived",
                    "try again, or run the command on that node");
        }
        return new Response(Message.read(WhyDetail.class, json), PathState.WORKING);
    }
}
