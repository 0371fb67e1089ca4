// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Ports;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.NodeId;
import warren.control.CancelledInvitation;
import warren.control.CheckResponse;
import warren.control.ContainerRule;
import warren.control.ContainerStatus;
import warren.control.MalformedJsonException;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.PathSide;
import warren.control.PingReport;
import warren.control.Placement;
import warren.control.PortReport;
import warren.control.Route;
import warren.control.RuleConfirmation;
import warren.control.TrafficPage;
import warren.net.IpAddress;

/// A diagnostic request to another agent, whose response is an `R`. No request changes any state.
/// [MemberQuestion] is the form on the wire.

public sealed interface Request<R> {
    /// The target of a `KNOCK` from a node that knows that it is not behind NAT.
    String NO_NAT = "no-nat";

    /// A request as it is sent, and how to parse its response.
    record Encoded<R>(MemberQuestion question, Route.Reader<R> response) {}

    Encoded<R> encode();

    /// Asks for the receiver's address in the overlay network, which is empty while it has none.
    record Echo() implements Request<ContainerStatus> {
        @Override
        public Encoded<ContainerStatus> encode() {
            return encoded(Ask.ECHO, "", null, ContainerStatus.class);
        }
    }

    /// Asks for the receiver's side of its path to a node.
    ///
    /// @param target a container or device that the receiver checks too
    /// @param forwardTo the member that should answer in the receiver's place
    record Side(NodeId node, @Nullable IpAddress target, @Nullable NodeId forwardTo)
            implements Request<PathSide> {
        @Override
        public Encoded<PathSide> encode() {
            var question =
                    new MemberQuestion(
                            Ask.SIDE,
                            node.toString(),
                            Objects.toString(target, null),
                            Objects.toString(forwardTo, null));
            return new Encoded<>(question, json -> Message.read(PathSide.class, json));
        }
    }

    /// Asks the receiver to try connections, as for `warren why`.
    ///
    /// @param source a container or device of the receiver; null for the receiver itself
    /// @param to the destination as the user has named it
    record Why(@Nullable IpAddress source, String to) implements Request<WhyResponse> {
        @Override
        public Encoded<WhyResponse> encode() {
            return new Encoded<>(
                    new MemberQuestion(Ask.WHY, Objects.toString(source, ""), to, null),
                    WhyResponse::read);
        }
    }

    /// Asks the receiver to measure its path to a node.
    record Ping(NodeId node) implements Request<PingReport> {
        @Override
        public Encoded<PingReport> encode() {
            return encoded(Ask.PING, node, null, PingReport.class);
        }
    }

    /// Asks the receiver to connect to the join port of a node.
    record Knock(NodeId node, boolean mayBeBehindNat) implements Request<CheckResponse> {
        @Override
        public Encoded<CheckResponse> encode() {
            return encoded(Ask.KNOCK, node, mayBeBehindNat ? null : NO_NAT, CheckResponse.class);
        }
    }

    /// Asks for the receiver's row of the connectivity matrix.
    record Paths(List<String> nodeIds) implements Request<MatrixRow> {
        @Override
        public Encoded<MatrixRow> encode() {
            return encoded(Ask.PATHS, "", String.join(",", nodeIds), MatrixRow.class);
        }
    }

    /// Asks whether the receiver's rules admit a connection, and whether anything listens for it.
    /// Exactly one of `container` and `node` identifies the client.
    record Access(
            @Nullable IpAddress container, @Nullable NodeId node, IpAddress target, Ports ports)
            implements Request<PortReport> {
        @Override
        public Encoded<PortReport> encode() {
            return encoded(
                    Ask.ACCESS,
                    Objects.requireNonNullElse(container, node),
                    target + " " + ports,
                    PortReport.class);
        }

        private static Access decode(String client, String destination) {
            String[] parts = destination.split(" ", 2);
            String ports = parts[parts.length - 1];
            boolean isAddress = client.contains(".");
            return new Access(
                    isAddress ? IpAddress.parse(client) : null,
                    isAddress ? null : NodeId.parse(client),
                    IpAddress.parse(parts[0]),
                    ports.equals(Ports.PING.toString()) ? Ports.PING : Ports.parse(ports));
        }
    }

    /// Asks for the access rules of the receiver's containers with these addresses.
    record Rules(List<String> addresses) implements Request<List<ContainerRule>> {
        @Override
        public Encoded<List<ContainerRule>> encode() {
            return new Encoded<>(
                    new MemberQuestion(Ask.RULES, "", String.join(",", addresses), null),
                    json -> Message.readList(ContainerRule.class, json));
        }
    }

    /// Asks which network a container of the receiver uses, if Warren has not attached it.
    record Locate(String container) implements Request<Placement> {
        @Override
        public Encoded<Placement> encode() {
            return encoded(Ask.PLACEMENT, "", container, Placement.class);
        }
    }

    /// Asks which of the receiver's invitations an eviction cancels.
    record Invitations(NodeId evicted) implements Request<List<CancelledInvitation>> {
        @Override
        public Encoded<List<CancelledInvitation>> encode() {
            return new Encoded<>(
                    new MemberQuestion(Ask.INVITATIONS, evicted.toString(), null, null),
                    json -> Message.readList(CancelledInvitation.class, json));
        }
    }

    /// Asks whether the receiver enforces a network's rule, or the removal of a rule.
    record Confirmation(NetworkEntry change) implements Request<RuleConfirmation> {
        @Override
        public Encoded<RuleConfirmation> encode() {
            var question =
                    new MemberQuestion(
                            Ask.CONFIRMATION,
                            String.valueOf(change.version()),
                            change.key(),
                            NetworkEntry.Rule.allowOf(change));
            return new Encoded<>(question, json -> Message.read(RuleConfirmation.class, json));
        }
    }

    /// Asks for one page of the receiver's recent traffic.
    ///
    /// @param survey a random number that is the same for all pages of one list
    /// @param containers the receiver reads only their conntrack tables; null for all
    record Traffic(long survey, int page, @Nullable List<IpAddress> containers)
            implements Request<TrafficPage> {
        @Override
        public Encoded<TrafficPage> encode() {
            String addresses =
                    containers == null
                            ? null
                            : containers.stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(","));
            return new Encoded<>(
                    new MemberQuestion(
                            Ask.TRAFFIC, String.valueOf(survey), addresses, String.valueOf(page)),
                    json -> Message.read(TrafficPage.class, json));
        }

        private static Traffic decode(MemberQuestion question) {
            String addresses = question.target();
            return new Traffic(
                    Long.parseLong(question.node()),
                    Integer.parseUnsignedInt(String.valueOf(question.by())),
                    addresses == null
                            ? null
                            : Stream.of(addresses.split(","))
                                    .filter(it -> !it.isEmpty())
                                    .map(IpAddress::parse)
                                    .toList());
        }
    }

    private static <R extends Message> Encoded<R> encoded(
            Ask ask, Object node, @Nullable String target, Class<R> response) {
        return new Encoded<>(
                new MemberQuestion(ask, node.toString(), target, null),
                json -> Message.read(response, json));
    }

    static Request<?> decode(byte[] json) throws MalformedJsonException {
        MemberQuestion question = Message.read(MemberQuestion.class, json);
        String node = question.node();
        String target = Objects.requireNonNullElse(question.target(), "");
        try {
            return switch (question.ask()) {
                case ECHO -> new Echo();
                case SIDE ->
                        new Side(
                                NodeId.parse(node),
                                target.isEmpty() ? null : IpAddress.parse(target),
                                question.by() == null ? null : NodeId.parse(question.by()));
                case WHY -> new Why(node.isEmpty() ? null : IpAddress.parse(node), target);
                case PING -> new Ping(NodeId.parse(node));
                case KNOCK -> new Knock(NodeId.parse(node), !target.equals(NO_NAT));
                case PATHS -> new Paths(List.of(target.split(",", MatrixRequest.MAX_NODES)));
                case ACCESS -> Access.decode(node, target);
                case RULES -> new Rules(List.of(target.split(",", -1)));
                case PLACEMENT -> new Locate(target);
                case TRAFFIC -> Traffic.decode(question);
                case INVITATIONS -> new Invitations(NodeId.parse(node));
                case CONFIRMATION ->
                        new Confirmation(
                                NetworkEntry.Rule.change(
                                        target, Long.parseLong(node), question.by()));
            };
        } catch (IllegalArgumentException _) {
            throw new MalformedJsonException("invalid address, node ID or port");
        }
    }
}
