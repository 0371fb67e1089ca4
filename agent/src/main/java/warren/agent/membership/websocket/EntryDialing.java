// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.Remedy;
import warren.net.WebSocketUrl;
import warren.websocket.DialException;
import warren.websocket.DialException.Kind;
import warren.websocket.ProxySettings;

/// What joins and running nodes share when they connect to an entry point.
public final class EntryDialing {
    private static final String IN_FILE = " in " + AgentConfig.FILE + " and restart the agent";
    private static final String SET_PROXY =
            "if this host needs an HTTP proxy, set `proxy`"
                    + IN_FILE
                    + ", which does not see your shell's HTTPS_PROXY";
    private static final String TRUST_INSPECTOR =
            "if this network inspects TLS, add its certificate authority to this host's trust store";
    private static final String JOIN_AGAIN =
            "if the URL has changed, repeat `warren join -` with the entry point's invitation";
    private static final String RUN_DOCTOR = "run `warren doctor` on the entry point";

    /// The failures that an outdated URL can cause.
    private static final Set<Kind> MAYBE_MOVED =
            Set.of(
                    Kind.UNKNOWN_HOST,
                    Kind.REFUSED,
                    Kind.NO_RESPONSE,
                    Kind.PROXY_UPSTREAM,
                    Kind.CERTIFICATE,
                    Kind.TLS,
                    Kind.REDIRECT,
                    Kind.NOT_FOUND);

    private EntryDialing() {}

    public static ProxySettings proxies(AgentConfig config) {
        return ProxySettings.of(config.get(Settings.PROXY).orElse(null), System.getenv());
    }

    /// What to do about failed connections. Only a [DialException] has a specific remedy.
    public static List<Remedy> remedies(List<? extends Throwable> failures) {
        return remedies(failures, null);
    }

    private static List<Remedy> remedies(
            List<? extends Throwable> failures, @Nullable String last) {
        List<Remedy> all =
                Stream.of(
                                kinds(failures).map(EntryDialing::likelyRemedy),
                                kinds(failures).flatMap(EntryDialing::otherRemedies),
                                Stream.ofNullable(last))
                        .flatMap(texts -> texts)
                        .distinct()
                        .limit(ProblemCode.MAX_REMEDIES)
                        .map(Remedy::of)
                        .toList();
        return all.isEmpty() ? List.of(Remedy.of(RUN_DOCTOR)) : all;
    }

    /// The remedies for a failed join. A network that requires a proxy may reject direct
    /// connections, and a host that has never connected may lack the setting.
    public static List<Remedy> joinRemedies(List<? extends Throwable> failures) {
        return remedies(
                failures, kinds(failures).anyMatch(Kind.REFUSED::equals) ? SET_PROXY : null);
    }

    private static Stream<Kind> kinds(List<? extends Throwable> failures) {
        return failures.stream()
                .filter(DialException.class::isInstance)
                .map(it -> ((DialException) it).kind())
                .distinct();
    }

    private static Stream<String> otherRemedies(Kind kind) {
        return switch (kind) {
            case UNKNOWN_HOST, NO_RESPONSE -> Stream.of(SET_PROXY);
            case CERTIFICATE -> Stream.of(TRUST_INSPECTOR);
            default -> Stream.empty();
        };
    }

    private static String likelyRemedy(Kind kind) {
        return switch (kind) {
            case UNKNOWN_HOST -> "check the URL's DNS record and this host's resolver";
            case REFUSED ->
                    "check that the entry point's agent and any reverse proxy are running,"
                            + " and that no firewall rejects the port";
            case NO_RESPONSE ->
                    "check that both hosts are online and that firewalls allow the port";
            case PROXY_UNREACHABLE ->
                    "check that the proxy is running, or correct `proxy`" + IN_FILE;
            case PROXY_CREDENTIALS -> "set `proxy = http://USER:PASSWORD@HOST:PORT`" + IN_FILE;
            case PROXY_SCHEME ->
                    "Warren does not support NTLM, Negotiate or Digest, so ask the proxy's"
                            + " administrator to allow Basic authentication or to exempt this host";
            case PROXY_DENIED ->
                    "ask the proxy's administrator to allow CONNECT to that host and port";
            case PROXY_UPSTREAM ->
                    "check that the entry point is running and that its port is open to the proxy";
            case CERTIFICATE ->
                    "if the certificate of the entry point or its reverse proxy is not trusted, end the URL with `#` and that certificate's fingerprint";
            case TLS ->
                    "check that the URL's port serves HTTPS and that no firewall blocks the site";
            case REDIRECT ->
                    "Warren follows no redirects, so set the entry point's `websocket-url`"
                            + " to the final URL, including any trailing slash";
            case FORBIDDEN ->
                    "allow this host's WebSocket requests, without a login,"
                            + " in the reverse proxy or web filter";
            case NOT_FOUND ->
                    "check that the reverse proxy forwards the URL's path to the entry point";
            case BAD_GATEWAY ->
                    "check that the entry point's agent is running, and that the reverse proxy"
                            + " forwards to the address in its `websocket` setting";
            case NO_UPGRADE ->
                    "make the reverse proxy forward the URL's path to the entry point,"
                            + " with the Upgrade and Connection headers";
            case INTERRUPTED -> "check that all proxies on the path allow WebSocket";
        };
    }

    /// @param failures of each URL that was tried
    static Diagnosis unreachable(String entryPoint, Map<WebSocketUrl, IOException> failures) {
        List<IOException> all = List.copyOf(failures.values());
        List<String> reasons =
                failures.entrySet().stream()
                        .map(it -> it.getKey().location() + ": " + it.getValue().getMessage())
                        .distinct()
                        .toList();
        boolean maybeMoved = kinds(all).anyMatch(MAYBE_MOVED::contains);
        return new Diagnosis(
                ProblemCode.WEBSOCKET_UNREACHABLE.label(),
                "cannot connect to the entry point " + entryPoint,
                reasons,
                remedies(all, maybeMoved ? JOIN_AGAIN : null),
                null);
    }
}
