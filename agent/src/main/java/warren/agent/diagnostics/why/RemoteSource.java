// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import warren.agent.diagnostics.remote.PreviousRelease;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.remote.WhyResponse;
import warren.agent.diagnostics.why.decide.WhyReport;
import warren.agent.diagnostics.why.observe.Inspection;
import warren.agent.diagnostics.why.observe.Observation;
import warren.agent.diagnostics.why.observe.PortChecks;
import warren.agent.diagnostics.why.resolve.ConnectionResolver;
import warren.agent.diagnostics.why.resolve.Destinations;
import warren.agent.diagnostics.why.resolve.Service;
import warren.agent.diagnostics.why.resolve.Target;
import warren.agent.diagnostics.why.resolve.TargetResolver;
import warren.agent.machine.container.Ports;
import warren.cluster.node.Member;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.WhyRefusal;

/// Asks another node to try the connections of its container. If that node is silent, the result is
/// a prediction. Thread-safe.
record RemoteSource(LocalSource local, ConnectionResolver resolver, PortChecks ports) {
    /// How long another node may take for all its tests, on a fast path.
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(40);

    /// How long to wait for a node that does not even answer an echo request.
    private static final Duration SILENT_TIMEOUT = Duration.ofSeconds(2);

    WhyReport test(Member node, Target source, Service service) throws IOException {
        String name = source.nodeName();
        if (ports.client().map().get().own().isWorker()) {
            throw RefusedException.of(
                    "this node is a worker, which can test only its own containers' connections",
                    "run this command on an admin, or on " + name);
        }
        var request = new Request.Why(source.workload(), service.toString());
        WhyResponse response =
                ports.client().requestWhileRunning(node, request, SILENT_TIMEOUT, REMOTE_TIMEOUT);
        if (response == null) {
            WhyReport toNode =
                    local.test(
                            resolver.targets().node(null),
                            new Service(node.id().toString(), Ports.ALL),
                            /* forMember= */ false);
            if (!toNode.causes().isEmpty()) {
                return predictAll(
                        source,
                        service,
                        "the agent of " + name + " does not answer",
                        toNode.asSilentSource());
            }
            response =
                    ports.client()
                            .request(node, request, REMOTE_TIMEOUT); // the agent was only busy
        }
        if (response == null) {
            throw RefusedException.of(
                    "the agent of " + name + " runs, but its report has not arrived",
                    "try again, or run the command on that node");
        }
        WhyRefusal refusal = response.refusal();
        if (refusal != null) {
            String code =
                    PreviousRelease.isUnknownName(refusal)
                            ? TargetResolver.UNKNOWN_NAME
                            : Diagnosis.NO_CODE;
            throw Diagnosis.of(code, refusal.verdict()).refusal();
        }
        // Without a node, a problem and its commands would appear to come from this agent.
        return WhyReport.of(Objects.requireNonNull(response.result())).foundBy(name);
    }

    /// For a source whose node does not answer. Rules and ports are checked from here.
    private WhyReport predictAll(Target source, Service service, String reason, Inspection path)
            throws IOException {
        Destinations found = resolver.resolve(source, service).limited(service.name());
        List<WhyReport> parts = new ArrayList<>(List.of(WhyReport.notes(found.notes())));
        parts.addAll(
                ports.client()
                        .inParallel(
                                found.connections(),
                                it ->
                                        local.decide(
                                                Observation.untried(
                                                        it, reason, ports.check(it), path))));
        return WhyReport.sum(parts);
    }
}
