// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.base.problem.CheckResult;
import warren.control.CheckLine;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.DialException.Kind;

/// Which failed connections to this node make `doctor` fail.
final class ReachabilityChecksTest {
    @ParameterizedTest
    @CsvSource({
        "BAD, false, BAD",
        "UNKNOWN, false, BAD",
        "GOOD, false, UNKNOWN",
        "BAD, true, UNKNOWN"
    })
    void aFailureAtTheJoinPortCountsOnlyWithoutAnotherExplanation(
            CheckLine.State other, boolean restricted, CheckLine.State expected) {
        List<CheckResult> attempts =
                List.of(
                        CheckResult.symptom("TCP", "open that port").on("d"),
                        new CheckResult("TCP", other, "", List.of(), "b"));
        assertEquals(
                expected, JoinPortCheck.interpret("a", attempts, restricted).getFirst().state());
    }

    @ParameterizedTest
    @CsvSource({
        "NO_UPGRADE, BAD, Upgrade and Connection headers",
        "REDIRECT, BAD, final URL",
        "REFUSED, UNKNOWN, are running",
        "CERTIFICATE, UNKNOWN, fingerprint",
        "PROXY_SCHEME, UNKNOWN, NTLM"
    })
    void aFailureAtTheOwnUrlCountsOnlyIfOthersWouldSeeIt(
            Kind kind, CheckLine.State expected, String remedy) {
        CheckResult result =
                EntryPointCheck.failed(
                        WebSocketUrl.parse("wss://a.example"),
                        new DialException(kind, "failed"),
                        Duration.ZERO);
        CheckLine step = CheckResult.steps("a", List.of(result)).getFirst();
        assertEquals(expected, step.state());
        assertTrue(step.text().contains(remedy), step.text());
    }

    @ParameterizedTest
    @CsvSource({"PT4S, false", "PT10S, true"})
    void aSlowFailureAtTheOwnUrlSuggestsOverload(Duration elapsed, boolean expected) {
        var failure = new DialException(Kind.TLS, "TLS failed");
        CheckResult result =
                EntryPointCheck.failed(WebSocketUrl.parse("wss://a.example"), failure, elapsed);
        String text = CheckResult.steps("a", List.of(result)).getFirst().text();
        assertEquals(expected, text.contains("overloaded"), text);
    }
}
