// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.doctor.JoinPortCheck;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.remote.Request;
import warren.agent.diagnostics.remote.WorkerRequests;
import warren.agent.diagnostics.traffic.TrafficPages;
import warren.agent.diagnostics.why.Explainer;
import warren.agent.diagnostics.why.observe.EndInspector;
import warren.agent.diagnostics.why.observe.PortInspector;
import warren.agent.diagnostics.why.resolve.Placements;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.membership.map.NetworkMap;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;
import warren.control.ContainerStatus;
import warren.control.Message;
import warren.control.PathSide;
import warren.net.IpAddress;

/// Handles other members' diagnostic requests about this node's paths. Some requests send test
/// packets, but none changes this node. Thread-safe.
record DiagnosticHandler(
        JoinPortCheck joinPort,
        EndInspector inspector,
        DiagnosticClient client,
        Explainer explainer,
        PathPing ping,
        PathMatrix matrix,
        PortInspector ports,
        Placements placements,
        RuleList ruleList,
        CancelledInvitations invitations,
        RuleConfirmations confirmations,
        TrafficPages traffic) {
    /// How long to wait for the response to a request that is forwarded for another member.
    private static final Duration FORWARD_TIMEOUT = Duration.ofMillis(800);

    /// @param from the sender's address, which the tunnel has authenticated
    /// @return null to send no response
    byte @Nullable [] handle(IpAddress from, byte[] json) throws IOException {
        NetworkMap map = client.map().get();
        Member sender = map.memberAt(from);
        if (sender == null) {
            return null;
        }
        return switch (new WorkerRequests(map, sender.record()).confine(Request.decode(json))) {
            case null -> null;
            case Request.Echo _ ->
                    DiagnosticDatagram.padded(
                            new ContainerStatus("", inspector.hostAddress()).json(), json.length);
            case Request.Why(var source, var to) -> explainer.handle(source, to).json();
            case Request.Locate(var name) -> placements.handle(name).json();
            case Request.Side side -> side(side);
            case Request.Ping(var node) -> ping.ping(member(node), null).json();
            case Request.Paths(var columns) -> matrix.localRow(columns).json();
            case Request.Access access -> ports.handle(access).json();
            case Request.Rules(var addresses) -> Message.json(ruleList.handle(addresses));
            case Request.Invitations(var evicted) -> Message.json(invitations.handle(evicted));
            case Request.Traffic page -> traffic.handle(sender.id(), page).json();
            case Request.Confirmation rule -> confirmations.handle(rule).json();
            case Request.Knock(var node, var mayBeBehindNat) ->
                    joinPort.connectTo(member(node), mayBeBehindNat)
                            .toMessage(map.own().name())
                            .json();
        };
    }

    /// Only this request can be forwarded, because handling it causes no further request.
    private byte @Nullable [] side(Request.Side request) throws IOException {
        NodeId forwardTo = request.forwardTo();
        PathSide side =
                forwardTo == null
                        ? inspector.check(member(request.node()), request.target())
                        : client.request(
                                member(forwardTo),
                                new Request.Side(request.node(), request.target(), null),
                                FORWARD_TIMEOUT);
        return side == null ? null : side.json();
    }

    private Member member(NodeId id) throws IOException {
        return Optional.ofNullable(client.map().get().member(id))
                .orElseThrow(() -> new IOException("unknown node " + id));
    }
}
