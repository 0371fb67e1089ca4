// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.doctor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import warren.agent.base.problem.CheckResult;
import warren.agent.base.problem.ProblemCode;
import warren.agent.diagnostics.remote.AsyncResult;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.machine.host.Host;
import warren.agent.membership.websocket.EntryDialing;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.DialException.Kind;
import warren.websocket.ProxySettings;

/// Tests this node's own entry point by connecting to the URL that it advertises. Thread-safe.
public record EntryPointCheck(Host host, DiagnosticClient client, ProxySettings proxies) {
    private static final String ABOUT = "entry point";

    /// Errors from a server with the right certificate. Other nodes would get them too. Any other
    /// failure may be limited to this host, for example behind a router without hairpin NAT.
    private static final Set<Kind> CONCLUSIVE =
            Set.of(Kind.REDIRECT, Kind.NOT_FOUND, Kind.BAD_GATEWAY, Kind.NO_UPGRADE);

    /// An entry point closes a connection whose handshake takes this long. That can happen to an
    /// agent's first TLS handshake on a busy host, and the error then looks like a firewall's.
    private static final Duration SLOW_ATTEMPT = Duration.ofSeconds(10);

    /// Starts to connect in the background.
    ///
    /// @param deadlineNanos on the clock of [Host#nanoTime]
    /// @return a supplier that blocks until the connection attempt ends or the deadline passes
    Supplier<CheckResult> start(WebSocketUrl url, long deadlineNanos) {
        AsyncResult<CheckResult> dialed = client.async(() -> dial(url));
        return () -> {
            Duration remaining = Duration.ofNanos(deadlineNanos - host.nanoTime());
            AsyncResult.await(host, List.of(dialed), remaining);
            CheckResult result = dialed.value();
            return result != null ? result : unfinished(url);
        };
    }

    /// Does not suggest a firewall, because a blocked port normally fails long before the deadline.
    private static CheckResult unfinished(WebSocketUrl url) {
        return CheckResult.inconclusive(
                ABOUT,
                "this node is still connecting to its own URL "
                        + url.location()
                        + "; check this host's load, its DNS servers and any proxy");
    }

    private CheckResult dial(WebSocketUrl url) {
        long startNanos = host.nanoTime();
        try {
            host.dial(url, proxies).close();
            return CheckResult.passed(ABOUT, "this node can connect to " + url.location());
        } catch (IOException e) {
            DialException failure =
                    e instanceof DialException known
                            ? known
                            : new DialException(Kind.INTERRUPTED, String.valueOf(e.getMessage()));
            return failed(url, failure, Duration.ofNanos(host.nanoTime() - startNanos));
        }
    }

    static CheckResult failed(WebSocketUrl url, DialException failure, Duration elapsed) {
        String summary = "this node cannot connect to its own URL " + url.location();
        String cause = summary + " (" + failure.getMessage() + ")";
        List<Remedy> remedies = EntryDialing.remedies(List.of(failure));
        if (CONCLUSIVE.contains(failure.kind())) {
            Diagnosis problem =
                    ProblemCode.WEBSOCKET_FAILED
                            .of(summary)
                            .because(String.valueOf(failure.getMessage()));
            return CheckResult.of(ABOUT, "", problem.withRemedies(remedies));
        }
        if (elapsed.compareTo(SLOW_ATTEMPT) >= 0) {
            cause +=
                    " after " + elapsed.toSeconds() + " s, perhaps because this host is overloaded";
        }
        return CheckResult.inconclusive(
                ABOUT, cause + "; if other nodes cannot either, " + Remedy.join(remedies));
    }
}
