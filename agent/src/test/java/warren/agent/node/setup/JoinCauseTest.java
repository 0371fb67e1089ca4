// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.membership.join.FailedDial;
import warren.agent.membership.join.FailedDial.Cause;
import warren.agent.membership.join.JoinAddress;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.ProxySettings;

final class JoinCauseTest {
    private static FailedDial dial(String host, Cause cause) {
        return JoinSamples.dial(host, cause, "failed");
    }

    private static String advice(FailedDial... dials) {
        return Remedy.join(JoinSamples.explain(dials).remedies());
    }

    @ParameterizedTest
    @EnumSource
    void onlyABlockedConnectionGetsAdviceAboutFirewalls(Cause cause) {
        String advice = advice(dial("203.0.113.7", cause));
        boolean blocked = cause == Cause.REFUSED || cause == Cause.NO_ANSWER;
        assertEquals(blocked, advice.contains("open TCP port 51820"), advice);
        assertEquals(
                blocked || cause == Cause.NO_ROUTE, advice.contains("`websocket = 443`"), advice);
        assertFalse(advice.contains("NAT"), advice);
    }

    @ParameterizedTest
    @EnumSource
    void everyAddressIsEvidenceAndTheirOrderDoesNotMatter(Cause first) {
        for (Cause second : Cause.values()) {
            FailedDial a = dial("203.0.113.7", first);
            FailedDial b = dial("203.0.113.8", second);
            Diagnosis refusal = JoinSamples.explain(a, b);
            assertEquals(Set.of(a.line(), b.line()), Set.copyOf(refusal.evidence()));
            assertEquals(advice(a, b), advice(b, a));
            assertTrue(!refusal.remedies().isEmpty() && refusal.remedies().size() <= 3);
        }
    }

    @Test
    void theIpVersionIsBlamedOnlyIfNoAddressHasThisHostsVersion() {
        FailedDial v6 = dial("2001:db8::7", Cause.NO_ROUTE);
        assertEquals(
                "this host and the invitation's issuer share no IP version",
                JoinSamples.explain(v6).summary());
        assertTrue(advice(v6).contains("both IPv4 and IPv6"));
        FailedDial v4 = dial("203.0.113.7", Cause.NO_ANSWER);
        assertEquals(advice(v4), advice(v6, v4));
    }

    @Test
    void aPublicAddressOfTheOtherVersionDoesNotRuleOutNat() {
        assertTrue(
                advice(dial("2001:db8::7", Cause.NO_ROUTE), dial("10.0.0.1", Cause.NO_ANSWER))
                        .contains("behind NAT"));
    }

    @Test
    void anotherNodeAtAPrivateAddressDoesNotExplainThePublicAddress() {
        assertTrue(
                advice(dial("10.0.0.1", Cause.OTHER_NODE), dial("203.0.113.7", Cause.NO_ANSWER))
                        .contains("open TCP"));
        assertFalse(
                advice(dial("203.0.113.7", Cause.OTHER_NODE), dial("10.0.0.1", Cause.NO_ANSWER))
                        .contains("open TCP"));
    }

    @ParameterizedTest
    @CsvSource({
        "NO_RESPONSE, true",
        "UNKNOWN_HOST, true",
        "REFUSED, true",
        "NOT_FOUND, false",
        "CERTIFICATE, false"
    })
    void aProxyIsSuggestedOnlyIfNoServerAnswered(DialException.Kind kind, boolean suggested) {
        var seed =
                new JoinAddress.WebSocket(
                        WebSocketUrl.parse("wss://a.example"), ProxySettings.NONE);
        String advice =
                advice(
                        dial("10.0.0.1", Cause.NO_ANSWER),
                        FailedDial.of(
                                seed,
                                seed.resolve().getFirst(),
                                new DialException(kind, "failed")));
        assertEquals(suggested, advice.contains("`proxy`"), advice);
    }
}
