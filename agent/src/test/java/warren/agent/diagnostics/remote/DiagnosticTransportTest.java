// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.machine.host.GossipSocket;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.Loop;
import warren.agent.machine.host.Stubs;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.control.MemberQuestion;
import warren.net.IpAddress;

/// The limits on concurrent requests, on a host whose threads run only when the test runs them.
class DiagnosticTransportTest {
    private static final NodeRecord MEMBER = Nodes.record(Nodes.identity(1), "a", 1);

    private static final byte[] WHY =
            new MemberQuestion(MemberQuestion.Ask.WHY, "", "b", null).json();

    private static final byte[] ACCESS =
            new MemberQuestion(MemberQuestion.Ask.ACCESS, "", "b", null).json();

    /// The echo request as earlier releases send it.
    private static final byte[] RELEASED_ECHO =
            "{\"ask\":\"echo\",\"node\":\"\",\"target\":null,\"by\":null}".getBytes(UTF_8);

    private final List<Runnable> threads = new ArrayList<>();
    private final List<Long> answered = new ArrayList<>();
    private Loop.TimerHandler bind;
    private GossipSocket.Receiver receiver;
    private long nextNumber;
    private long nowNanos;

    @BeforeEach
    void openTransport() throws IOException {
        Host host = Stubs.of(Host.class, (_, method, args) -> callHost(method.getName(), args));
        var socket =
                new AgentSocket(
                        host,
                        IpAddress.parse("fd00::100"),
                        it -> new Member(MEMBER, it, MemberState.ALIVE, 0));
        var _ = new DiagnosticTransport(host, socket, (_, request) -> request);
        bind.run(0);
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "10, 16"})
    void answersEchoesWhileSlowRequestsFillTheLimit(int members, int limit) {
        for (int i = 0; i < 40; i++) {
            request(i % members, WHY);
        }
        long small = request(0, RELEASED_ECHO);
        long large = request(0, DiagnosticDatagram.echo(1400));

        assertEquals(List.of(small, large), answered);
        assertEquals(limit, threads.size());
    }

    @Test
    void acceptsRequestsAgainAfterEarlierRequestsFinish() {
        for (int i = 0; i < 40; i++) {
            long number = request(0, WHY);
            threads.removeFirst().run();
            assertEquals(number, answered.removeFirst());
        }
    }

    @Test
    void slowWhyRequestsLeaveRoomForTheRequestsThatTheyWaitFor() {
        for (int i = 0; i < 40; i++) {
            request(i % 10, WHY);
        }
        long side = request(0, new MemberQuestion(MemberQuestion.Ask.SIDE, "", null, null).json());
        threads.getLast().run();

        assertEquals(List.of(side), answered);
    }

    @Test
    void aBurstIsAnsweredInOrderWithoutRepetitions() {
        List<Long> sent = Stream.generate(() -> request(0, ACCESS)).limit(200).toList();
        threads.forEach(Runnable::run);
        assertEquals(68, answered.size());
        assertEquals(sent.subList(4, 68), answered.subList(1, 65));
    }

    @Test
    void aWaitingRequestIsDroppedOnceItsSenderHasGivenUp() {
        List<Long> sent = Stream.generate(() -> request(0, WHY)).limit(6).toList();
        nowNanos += TimeUnit.SECONDS.toNanos(10);
        nextNumber = sent.getLast();
        request(0, WHY);
        threads.forEach(Runnable::run);
        assertEquals(List.of(0L, 5L, 1L, 2L, 3L), answered);
    }

    @Test
    void slowInspectionsDoNotDelayAQuestionAboutAPort() {
        for (int i = 0; i < 40; i++) {
            request(0, new MemberQuestion(MemberQuestion.Ask.SIDE, "", null, null).json());
        }
        long access = request(0, ACCESS);
        threads.getLast().run();
        assertEquals(List.of(access), answered);
    }

    private long request(int member, byte[] json) {
        receiver.onDatagram(
                IpAddress.parse("fd00::" + member), DiagnosticDatagram.request(nextNumber, json));
        return nextNumber++;
    }

    private Object callHost(String method, Object[] args) {
        return switch (method) {
            case "nanoTime" -> nowNanos;
            case "random" -> new Random(1);
            case "start" -> threads.add((Runnable) args[1]);
            case "loop" -> {
                bind = (Loop.TimerHandler) args[1];
                yield null;
            }
            case "openGossip" -> {
                receiver = (GossipSocket.Receiver) args[2];
                yield Stubs.of(
                        GossipSocket.class,
                        (_, _, sent) -> answered.add(DiagnosticDatagram.number((byte[]) sent[1])));
            }
            default -> throw new UnsupportedOperationException(method);
        };
    }
}
