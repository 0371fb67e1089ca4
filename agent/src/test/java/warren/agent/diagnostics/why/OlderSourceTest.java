// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.container.Ports;
import warren.agent.problem.ProblemCode;
import warren.control.Explanation;
import warren.control.Finding;
import warren.control.Step;
import warren.control.api.Attempt;
import warren.control.api.WhyDetail;
import warren.net.IpAddress;

/// Predictions from the report of an older agent at the source.
class OlderSourceTest {
    private static final String LOST = "small packets pass, but those of 1420 bytes are lost";

    @ParameterizedTest
    @CsvSource({
        "mtu-black-hole, true, STALLS",
        "packet-loss, true, STALLS",
        ", true, STALLS",
        "mtu-black-hole, false, NOTHING_LISTENS",
        ", false, NOTHING_LISTENS",
        "udp-blocked, true, NO_PATH",
        "udp-blocked, false, NO_PATH"
    })
    void aPathThatPassesSomePacketsStillPassesAHandshake(
            String code, boolean listens, Attempt.Outcome expected) {
        PathInspection path = reported(code, "tunnel");
        Connection connection = PathVerdictTest.connection(null);
        var port =
                new PortChecks.State(
                        null,
                        true,
                        null,
                        null,
                        listens ? null : PathProblems.refused(connection),
                        null,
                        null);

        PathVerdict verdict =
                PathVerdict.predicted(connection, Reply.notTried("a is older"), port, path);

        assertEquals(expected, verdict.decide().outcome());
    }

    @ParameterizedTest
    @CsvSource({
        "udp-blocked, tunnel, true",
        "firewall-drops-tunnel, tunnel, true",
        "websocket-unreachable, tunnel, true",
        "container-unreachable, container, true",
        "firewall-drops-forwarding, container, false",
        "container-down, container, false"
    })
    void aWorkingTunnelDisprovesEveryCauseOfATimeout(
            String code, String failedStep, boolean disproved) {
        PathInspection path = reported(code, failedStep);

        assertEquals(disproved, path.blamesTimeouts());
        assertEquals(disproved, path.withoutTimeouts(null).faults().isEmpty());
    }

    @ParameterizedTest
    @CsvSource({
        "10.100.0.2, false, NO_PATH",
        "10.100.0.3, false, UNKNOWN",
        "10.100.0.2, true, UNKNOWN"
    })
    void silentSourceIsCutOffOnlyIfItsPingShouldHavePassed(
            String silent, boolean ruleUnknown, Attempt.Outcome expected) {
        IpAddress address = IpAddress.parse("10.100.0.3");
        var connection =
                new Connection(
                        new Target("web", "a", null, IpAddress.parse("10.100.0.2"), false),
                        new Target("db", "b", null, address, false),
                        address,
                        null,
                        Ports.parse(":80/tcp"),
                        "warren",
                        null);
        PathInspection path =
                PathInspection.WORKING.withFault(
                        ProblemCode.CONTAINER_FIREWALL.of(
                                "container x ("
                                        + silent
                                        + ") is attached, but does not answer its own node"));

        PathVerdict verdict =
                PathVerdict.predicted(
                        connection,
                        Reply.notTried("a is older"),
                        ruleUnknown
                                ? new PortChecks.State(
                                        null,
                                        false,
                                        null,
                                        null,
                                        null,
                                        null,
                                        PathProblems.ruleUnknown(connection.to()))
                                : PortChecks.State.unchecked(false),
                        path);

        assertEquals(expected, verdict.decide().outcome());
    }

    private static PathInspection reported(String code, String failedStep) {
        var explanation =
                new Explanation(
                        false,
                        LOST,
                        List.of(new Step("a", failedStep, Step.State.BAD, LOST + "; try again")),
                        code == null
                                ? List.of()
                                : List.of(new Finding(code, "cause", "remedy", null, null)));
        return PathInspection.fromOlder(
                "a",
                new WhyDetail(
                        explanation, null, List.of(), List.of(), List.of(), List.of(), null, null));
    }
}
