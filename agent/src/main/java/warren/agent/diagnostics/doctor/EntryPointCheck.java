// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.host.Host;
import warren.agent.problem.CheckResult;
import warren.agent.problem.ProblemCode;
import warren.agent.websocket.EntryDialing;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.DialException.Kind;
import warren.websocket.JoinStream;
import warren.websocket.ProxySettings;

/// Tests this node's own entry point by connecting to the URL that it advertises. Thread-safe.
public record EntryPointCheck(Host host, DiagnosticClient client, ProxySettings proxies) {
    private static final String ABOUT = "entry point";

    /// Errors from a server with the right certificate. Other nodes would get them too. Any other
    /// failure may be limited to this host, for example behind a router without hairpin NAT.
    private static final Set<Kind> CONCLUSIVE =
            Set.of(Kind.REDIRECT, Kind.NOT_FOUND, Kind.BAD_GATEWAY, Kind.NO_UPGRADE);

    /// Waits as long as a joining node would, so that a slow entry point does not look blocked.
    CheckResult run(WebSocketUrl url) {
        AsyncResult<CheckResult> dialed = client.async(() -> dial(url));
        AsyncResult.await(host, List.of(dialed), JoinStream.OPEN_TIMEOUT);
        CheckResult result = dialed.value();
        return result != null
                ? result
                : failed(url, new DialException(Kind.NO_RESPONSE, "timed out"));
    }

    private CheckResult dial(WebSocketUrl url) {
        try {
            host.dial(url, proxies).close();
            return CheckResult.passed(ABOUT, "this node can connect to " + url.location());
        } catch (DialException e) {
            return failed(url, e);
        } catch (IOException e) {
            return failed(url, new DialException(Kind.INTERRUPTED, String.valueOf(e.getMessage())));
        }
    }

    static CheckResult failed(WebSocketUrl url, DialException failure) {
        String cause =
                "this node cannot connect to its own URL %s (%s)"
                        .formatted(url.location(), failure.getMessage());
        String remedy = EntryDialing.remedy(List.of(failure));
        return CONCLUSIVE.contains(failure.kind())
                ? CheckResult.of(ABOUT, "", ProblemCode.WEBSOCKET_FAILED.of(cause, remedy))
                : CheckResult.inconclusive(
                        ABOUT, cause + "; if other nodes cannot either, " + remedy);
    }
}
