// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import warren.agent.machine.container.Ports;
import warren.cluster.node.NodeId;
import warren.control.CheckLine;
import warren.control.MalformedJsonException;
import warren.control.MemberQuestion;
import warren.control.PathSide;
import warren.control.WhyRefusal;
import warren.net.IpAddress;

final class RequestTest {
    private static final NodeId NODE = new NodeId(1, 2);
    private static final IpAddress WEB = IpAddress.parse("10.100.0.2");

    /// Each request, and the fields in which version 0.3.0 expects it.
    static Stream<Arguments> requests() {
        return Stream.of(
                Arguments.of(new Request.Echo(), "ECHO||null|null"),
                Arguments.of(new Request.Side(NODE, WEB, null), "SIDE|ID|10.100.0.2|null"),
                Arguments.of(new Request.Side(NODE, null, NODE), "SIDE|ID|null|ID"),
                Arguments.of(new Request.Why(WEB, "db:80"), "WHY|10.100.0.2|db:80|null"),
                Arguments.of(new Request.Why(null, "db"), "WHY||db|null"),
                Arguments.of(new Request.Ping(NODE), "PING|ID|null|null"),
                Arguments.of(new Request.Knock(NODE, true), "KNOCK|ID|null|null"),
                Arguments.of(new Request.Knock(NODE, false), "KNOCK|ID|no-nat|null"),
                Arguments.of(new Request.Paths(List.of("a1", "b2")), "PATHS||a1,b2|null"),
                Arguments.of(
                        new Request.Access(WEB, null, WEB, Ports.parse(":53/udp")),
                        "ACCESS|10.100.0.2|10.100.0.2 :53/udp|null"),
                Arguments.of(
                        new Request.Access(null, NODE, WEB, Ports.ALL),
                        "ACCESS|ID|10.100.0.2 |null"),
                Arguments.of(
                        new Request.Access(null, NODE, WEB, Ports.PING),
                        "ACCESS|ID|10.100.0.2 /other|null"),
                Arguments.of(
                        new Request.Rules(List.of("10.100.0.2", "10.100.0.3")),
                        "RULES||10.100.0.2,10.100.0.3|null"),
                Arguments.of(new Request.Traffic(-7, 2, null), "TRAFFIC|-7|null|2"),
                Arguments.of(new Request.Traffic(7, 0, List.of()), "TRAFFIC|7||0"),
                Arguments.of(
                        new Request.Traffic(7, 0, List.of(WEB, WEB)),
                        "TRAFFIC|7|10.100.0.2,10.100.0.2|0"),
                Arguments.of(new Request.Locate("db"), "PLACEMENT||db|null"),
                Arguments.of(new Request.Invitations(NODE), "INVITATIONS|ID|null|null"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void isSentAsThePreviousReleaseExpectsAndReadBack(Request<?> request, String fields)
            throws IOException {
        MemberQuestion sent = request.encode().question();
        assertEquals(
                fields.replaceAll("\\bID\\b", NODE.toString()),
                String.join("|", sent.ask().name(), sent.node(), sent.target(), sent.by()));
        assertEquals(request, Request.decode(sent.json()));
    }

    /// Version 0.3.0 takes a response without a headline for a refusal.
    @Test
    void aRefusalHasOnlyAVerdictAndItsKind() {
        assertEquals(
                "{\"verdict\":\"no\",\"unknownName\":false}",
                new WhyRefusal("no", false).jsonText());
    }

    @ParameterizedTest
    @CsvSource({
        "container, , true",
        "route, , false",
        "container, false, false",
        "route, true, true"
    })
    void aCheckOfThePreviousReleaseShowsThatTheTargetResponds(
            String about, Boolean sent, boolean responds) {
        var check = new CheckLine("b", about, CheckLine.State.GOOD, "fine");
        assertEquals(
                responds,
                PreviousRelease.targetResponds(
                        new PathSide("b", 0, null, List.of(check), List.of(), sent)));
    }

    @ParameterizedTest
    @EnumSource(names = {"SIDE", "WHY", "PING", "KNOCK", "ACCESS", "INVITATIONS", "TRAFFIC"})
    void aMalformedAddressOrIdIsRejected(MemberQuestion.Ask ask) {
        byte[] json = new MemberQuestion(ask, "1.x", "y", null).json();
        assertThrows(MalformedJsonException.class, () -> Request.decode(json));
    }

    @ParameterizedTest
    @CsvSource({
        "no node or running container named db; see `warren peers`, true",
        "'the service db has no running replica, so its stable address refuses', true",
        "b has tried too many connections; wait a few seconds, false"
    })
    void aRefusalOfThePreviousReleaseIsRecognisedByItsText(String verdict, boolean unknownName)
            throws IOException {
        String json = "{\"good\":false,\"verdict\":\"" + verdict + "\",\"headline\":null}";
        WhyRefusal refusal = WhyResponse.read(json.getBytes(StandardCharsets.UTF_8)).refusal();
        assertEquals(unknownName, PreviousRelease.isUnknownName(refusal));
        assertEquals(
                !unknownName, PreviousRelease.isUnknownName(new WhyRefusal(verdict, !unknownName)));
    }
}
