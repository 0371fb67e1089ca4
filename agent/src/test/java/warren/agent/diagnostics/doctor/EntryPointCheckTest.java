// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.InvocationHandler;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.host.Host;
import warren.agent.host.JoinConnection;
import warren.agent.host.Stubs;
import warren.control.Step;
import warren.net.WebSocketUrl;

final class EntryPointCheckTest {
    private Runnable dialing;

    @ParameterizedTest
    @CsvSource({"PT1S, GOOD", "PT14S, GOOD", "PT40S, UNKNOWN"})
    void waitsAsLongAsAJoiningNode(Duration delay, Step.State expected) {
        Host host = hostThatConnectsAfter(delay);
        var check = new EntryPointCheck(host, new DiagnosticClient(host, null, null, null), null);

        assertEquals(expected, check.run(WebSocketUrl.parse("wss://a.example")).state());
    }

    private Host hostThatConnectsAfter(Duration delay) {
        InvocationHandler handler =
                (_, method, args) ->
                        switch (method.getName()) {
                            case "start" -> {
                                dialing = (Runnable) args[1];
                                yield null;
                            }
                            case "await" -> {
                                boolean inTime = delay.toNanos() <= (long) args[2];
                                if (inTime) {
                                    dialing.run();
                                }
                                yield inTime;
                            }
                            case "dial" -> Stubs.of(JoinConnection.class, (_, _, _) -> null);
                            default -> throw new AssertionError(method);
                        };
        return Stubs.of(Host.class, handler);
    }
}
