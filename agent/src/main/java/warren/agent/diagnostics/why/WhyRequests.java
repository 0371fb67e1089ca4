// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Ports;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.problem.Refusal;
import warren.cluster.node.Member;
import warren.control.MemberQuestion;
import warren.control.Message;
import warren.control.RefusedException;
import warren.control.api.WhyDetail;

/// Sends a `why` request to the node of a source, and finds the cause if no answer arrives.
/// Thread-safe.
record WhyRequests(DiagnosticClient client, TargetResolver targets, LocalSource local) {
    /// How long another node may take for all its tests, on a fast path.
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(40);

    /// How long to wait for a node that does not even answer an echo request.
    private static final Duration SILENT_TIMEOUT = Duration.ofSeconds(2);

    /// @param detail null if the node does not answer
    /// @param path explains why the node does not answer
    record Response(@Nullable WhyDetail detail, PathInspection path) {
        /// Null if the node does not answer.
        @Nullable WhyReport report(String nodeName) throws RefusedException {
            if (detail == null) {
                return null;
            }
            if (detail.headline() == null) {
                throw Refusal.of(detail.explanation().verdict(), null);
            }
            // Without a node, a problem and its commands would appear to come from this agent.
            return WhyReport.of(detail).foundBy(nodeName);
        }
    }

    Response send(Member node, Target source, String to) throws IOException {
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
                return new Response(null, PathInspection.unasked(toNode));
            }
            json = client.request(node, request, REMOTE_TIMEOUT); // the agent was only busy
        }
        if (json == null) {
            throw Refusal.of(
                    "the agent of " + source.nodeName() + " runs, but its report has not arrived",
                    "try again, or run the command on that node");
        }
        return new Response(Message.read(WhyDetail.class, json), PathInspection.WORKING);
    }
}
