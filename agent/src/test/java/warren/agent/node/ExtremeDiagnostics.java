// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.traffic.FlowCount;
import warren.agent.machine.firewall.FlowGroup;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.cluster.node.ExtremeValues;
import warren.cluster.policy.WorkerPolicy;
import warren.control.AccessRequest;
import warren.control.CancelledInvitation;
import warren.control.CheckResponse;
import warren.control.ConnectionsRequest;
import warren.control.ContainerRule;
import warren.control.ContainerStatus;
import warren.control.MatrixRequest;
import warren.control.MatrixRow;
import warren.control.MemberQuestion;
import warren.control.MemberQuestion.Ask;
import warren.control.Message;
import warren.control.NodeRequest;
import warren.control.PathSide;
import warren.control.PingReport;
import warren.control.Placement;
import warren.control.PortReport;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.RuleConfirmation;
import warren.control.TrafficPage;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.net.IpAddress;

/// A malicious member's diagnostic requests to one victim, and its responses to all nodes.
final class ExtremeDiagnostics {
    private final AgentSocket socket;
    private final Agents.Agent victim;
    private final IpAddress address;
    private final List<String> ids = new ArrayList<>();
    private final List<String> texts =
            new ArrayList<>(
                    List.of(
                            "",
                            ",",
                            "x".repeat(2000),
                            "%s{0}\0\n",
                            "::",
                            "255.255.255.255",
                            "a:99999999999",
                            "firewall"));
    private final List<IpAddress> addresses =
            new ArrayList<>(List.of(IpAddress.v4(0), IpAddress.v6(-1, -1)));
    private final ExtremeValues values;
    private final MessageKinds kinds;
    private final Set<Ask> answered = EnumSet.noneOf(Ask.class);
    private final Map<Long, Ask> asked = new HashMap<>();

    ExtremeDiagnostics(
            AgentSocket socket,
            Agents agents,
            Agents.Agent victim,
            ExtremeValues values,
            MessageKinds kinds)
            throws IOException {
        this.socket = socket;
        this.victim = victim;
        this.address = victim.nodeAddress();
        this.values = values;
        this.kinds = kinds;
        for (Agents.Agent agent : agents.all()) {
            ids.add(agent.saved().own().id().toString());
            addresses.addAll(List.of(agent.container(), agent.nodeAddress()));
            texts.addAll(List.of(agent.name(), agent.container().toString(), ids.getLast()));
        }
        kinds.expect(Ask.class);
        socket.subscribe(
                it -> it,
                _ -> WorkerPolicy.Input.RESPONSE,
                (from, it) -> receive(from.address(), it));
    }

    /// Sends one request that the victim must answer, and one with arbitrary arguments.
    void ask(Ask ask) {
        String target =
                ask == Ask.CONFIRMATION
                        ? "warren/db"
                        : victim.container() + (ask == Ask.ACCESS ? " :65535/udp" : "");
        String node =
                switch (ask) {
                    case WHY -> "";
                    case CONFIRMATION, TRAFFIC -> "1";
                    default -> ids.getLast();
                };
        send(new MemberQuestion(ask, node, target, ask == Ask.TRAFFIC ? "0" : null));
        send(
                new MemberQuestion(
                        ask,
                        values.pick(values.pick(ids), text()),
                        values.pick(null, target, text()),
                        values.pick(null, null, text())));
    }

    private void send(MemberQuestion request) {
        long number = Long.MAX_VALUE - asked.size();
        asked.put(number, request.ask());
        socket.send(address, DiagnosticDatagram.request(number, request.json()));
    }

    /// Runs the commands for which the victim asks the node of this container.
    void runCommands(MemoryContainer container) throws IOException {
        Daemon api = victim.daemon();
        api.call(Routes.DOCTOR);
        api.call(Routes.RULES);
        api.call(Routes.CONNECTIONS, new ConnectionsRequest(null));
        api.call(Routes.RECENT_CLIENTS, new AccessRequest("*", null, null));
        api.call(Routes.SET_ACCESS, new AccessRequest("unused", "none", null));
        api.call(Routes.CANCELLED_INVITATIONS, new NodeRequest(ids.getLast()));
        api.call(Routes.MATRIX, new MatrixRequest(ids, ids));
        api.call(Routes.WHY, new WhyRequest(null, container.agent().name()));
        api.call(Routes.WHY, new WhyRequest(null, container.name() + ":1"));
        for (String source : List.of(container.name(), "a-sidecar")) {
            try {
                api.call(Routes.WHY, new WhyRequest(source, victim.name()));
            } catch (RefusedException _) {
                // The other node may refuse the request, or not know the name.
            }
        }
    }

    /// The kinds of requests that have not received an extreme response.
    Set<Ask> unanswered() {
        return EnumSet.complementOf(EnumSet.copyOf(answered));
    }

    private void receive(IpAddress from, byte[] datagram) {
        if (DiagnosticDatagram.isResponse(datagram)) {
            Ask ask = asked.get(DiagnosticDatagram.number(datagram));
            if (ask != null) {
                kinds.handled(ask);
            }
        } else if (DiagnosticDatagram.isRequest(datagram)) {
            byte[] json = DiagnosticDatagram.json(datagram);
            var ask = assertDoesNotThrow(() -> Message.read(MemberQuestion.class, json)).ask();
            answered.add(ask);
            socket.send(
                    from,
                    DiagnosticDatagram.response(
                            DiagnosticDatagram.number(datagram), response(ask)));
        }
    }

    private byte[] response(Ask ask) {
        return switch (ask) {
            case ECHO -> record(ContainerStatus.class).json();
            case SIDE -> record(PathSide.class).json();
            case WHY -> record(WhyResult.class).json();
            case PING -> record(PingReport.class).json();
            case ACCESS -> record(PortReport.class).json();
            case PLACEMENT -> record(Placement.class).json();
            case KNOCK -> record(CheckResponse.class).json();
            case CONFIRMATION -> record(RuleConfirmation.class).json();
            case TRAFFIC -> traffic().json();
            case PATHS -> record(MatrixRow.class).json();
            case INVITATIONS -> Message.json(List.of(record(CancelledInvitation.class)));
            case RULES -> Message.json(List.of(record(ContainerRule.class)));
        };
    }

    private TrafficPage traffic() {
        Supplier<FlowCount> flow =
                () ->
                        new FlowCount(
                                FlowGroup.of(
                                        values.pick(addresses),
                                        values.pick(addresses),
                                        values.pick(1, 6, 17),
                                        values.pick(0, 65535)),
                                values.pick(FlowCount.Source.values()),
                                values.pick(0, Integer.MAX_VALUE),
                                values.pick(0L, Long.MAX_VALUE));
        String flows = FlowCount.encode(Stream.generate(flow).limit(200).toList());
        return new TrafficPage(
                values.pick(flows, flows, text()), values.random().nextBoolean(), false);
    }

    private <T> T record(Class<T> type) {
        RecordComponent[] parts = type.getRecordComponents();
        Class<?>[] types = Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Object[] arguments = Stream.of(parts).map(this::component).toArray();
        return assertDoesNotThrow(() -> type.getConstructor(types).newInstance(arguments));
    }

    private @Nullable Object component(RecordComponent part) {
        if (part.getAnnotatedType().isAnnotationPresent(Nullable.class)
                && values.random().nextBoolean()) {
            return null;
        }
        if (part.getGenericType() instanceof ParameterizedType list) {
            var element = (Class<?>) list.getActualTypeArguments()[0];
            return Stream.generate(() -> value(element)).limit(values.pick(0, 1, 10)).toList();
        }
        return part.getName().equals("code") && values.random().nextBoolean()
                ? values.pick(ProblemCode.values()).of("cause", "remedy").code()
                : value(part.getType());
    }

    private Object value(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> text();
            case "long", "Long" -> values.number();
            case "int", "Integer" -> values.integer();
            case "boolean", "Boolean" -> values.random().nextBoolean();
            default -> type.isEnum() ? values.pick(type.getEnumConstants()) : record(type);
        };
    }

    private String text() {
        return values.pick(texts);
    }
}
