// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import java.util.List;
import java.util.Map;
import warren.control.Diagnosis;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.DialException.Kind;

/// Problems of entry points and their clients, for `ProblemTextTest`.
public final class WebSocketProblemSamples {
    private WebSocketProblemSamples() {}

    public static List<Diagnosis> all() {
        return List.of(
                dialing(Kind.REFUSED, "Connection refused"),
                dialing(Kind.NO_RESPONSE, "Connect timed out"),
                dialing(Kind.CERTIFICATE, "the certificate is not trusted"),
                dialing(
                        Kind.PROXY_CREDENTIALS,
                        "the proxy 192.0.2.9:3128: rejected the user name and password"),
                dialing(Kind.NO_UPGRADE, "HTTP status 200 instead of a WebSocket upgrade"),
                EntryTester.processCannotConnect("host-b", "Connection refused"),
                OwnEntryPoint.misconfigured("`websocket-key` needs `websocket-certificate`"),
                WebSocketService.failed("Address already in use by nginx (PID 812)", true),
                WebSocketService.failed("Cannot allocate memory", false));
    }

    private static Diagnosis dialing(Kind kind, String reason) {
        return EntryDialing.unreachable(
                "host-b",
                Map.of(WebSocketUrl.of("b.example.com", 443), new DialException(kind, reason)));
    }
}
