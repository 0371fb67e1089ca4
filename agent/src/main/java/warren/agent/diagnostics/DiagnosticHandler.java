// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.doctor.JoinPortCheck;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Steps;
import warren.agent.diagnostics.why.PathEndInspector;
import warren.agent.diagnostics.why.PathExplainer;
import warren.agent.diagnostics.why.Placements;
import warren.agent.diagnostics.why.PortInspector;
import warren.agent.host.DiagnosticDatagram;
import warren.agent.problem.CheckResult;
import warren.cluster.node.Member;
import warren.control.ContainerStatus;
import warren.control.MemberQuestion;
import warren.control.Message;
import warren.net.IpAddress;

/// Handles other members' diagnostic requests about this node's paths. Some requests send test
/// packets, but none changes this node. Thread-safe.
record DiagnosticHandler(
        JoinPortCheck joinPort,
        PathEndInspector inspector,
        DiagnosticClient client,
        PathExplainer explainer,
        PathPing ping,
        PathMatrix matrix,
        PortInspector ports,
        Placements placements,
        RuleList ruleList,
        CancelledInvitations invitations) {
    /// How long to wait for the response to a request that is forwarded for another member.
    private static final Duration FORWARD_TIMEOUT = Duration.ofMillis(800);

    /// @param from the sender's address, which the tunnel has authenticated
    /// @return null to send no response
    byte @Nullable [] handle(IpAddress from, byte[] json) throws IOException {
        MemberQuestion request = Message.read(MemberQuestion.class, json);
        if (client.map().get().memberAt(from) == null) {
            return null;
        }
        if (request.by() != null) {
            Member other = client.find(request.by());
            // Only SIDE is forwarded, because handling it causes no further request.
            boolean allowed = request.ask() == MemberQuestion.Ask.SIDE;
            return other == null || !allowed
                    ? null
                    : client.request(other, request.by(null), FORWARD_TIMEOUT);
        }
        String target = Objects.requireNonNullElse(request.target(), "");
        return switch (request.ask()) {
            case ECHO ->
                    DiagnosticDatagram.padded(
                            new ContainerStatus("", inspector.hostAddress()).json(), json.length);
            case WHY ->
                    explainer
                            .handle(
                                    request.node().isEmpty() ? null : address(request.node()),
                                    target)
                            .json();
            case PLACEMENT -> placements.handle(target).json();
            case SIDE -> {
                Member peer = client.find(request.node());
                yield peer == null ? null : side(peer, request.target());
            }
            case PING -> {
                Member peer = client.find(request.node());
                yield peer == null ? null : ping.ping(peer, null).json();
            }
            case PATHS -> matrix.handle(target).json();
            case ACCESS -> ports.handle(request.node(), target).json();
            case RULES -> Message.json(ruleList.handle(target));
            case INVITATIONS -> Message.json(invitations.handle(request.node()));
            case KNOCK -> {
                Member peer = client.find(request.node());
                yield peer == null ? null : encode(joinPort.connectTo(peer, target));
            }
        };
    }

    private byte[] encode(CheckResult result) {
        return Steps.encode(client.map().get().own().name(), result).json();
    }

    private byte[] side(Member peer, @Nullable String target) throws IOException {
        return Steps.encode(inspector.check(peer, target == null ? null : address(target))).json();
    }

    private static IpAddress address(String text) throws IOException {
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("not an address", e);
        }
    }
}
