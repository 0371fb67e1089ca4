// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.StateDirectory;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.peer.PublicAddresses;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.websocket.ProcessSettings;

/// This node as an entry point: derives the listener's settings, and publishes its URL. Confined to
/// one thread at a time, except for [#problem].
final class OwnEntryPoint {
    /// How soon a renewed certificate is used.
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final AgentConfig config;
    private final GossipLoop gossip;
    private final EntryCertificate certificate;
    private List<HostPort> endpoints = List.of();
    private long refreshedNanos;
    private ProcessSettings.@Nullable Server server;
    private volatile @Nullable String failure;

    OwnEntryPoint(AgentConfig config, StateDirectory state, GossipLoop gossip) {
        this.config = config;
        this.gossip = gossip;
        this.certificate = new EntryCertificate(config, state);
    }

    /// @param inherited the running listener's settings, which stay if the certificate is unusable
    void start(ProcessSettings.@Nullable Server inherited, long nowNanos) {
        if (config.get(Settings.WEBSOCKET).isEmpty()) {
            gossip.publishEntryPoint(null);
        } else {
            server = inherited;
            refresh(nowNanos);
        }
    }

    /// Null if this node is no entry point.
    ProcessSettings.@Nullable Server server(long nowNanos) {
        if (nowNanos - refreshedNanos >= REFRESH_NANOS
                || !endpoints.equals(gossip.view().own().content().endpoints())) {
            refresh(nowNanos);
        }
        return server;
    }

    private void refresh(long nowNanos) {
        refreshedNanos = nowNanos;
        endpoints = gossip.view().own().content().endpoints();
        Endpoint address = config.get(Settings.WEBSOCKET).orElse(null);
        if (address == null) {
            return;
        }
        try {
            WebSocketUrl configured = config.get(Settings.WEBSOCKET_URL).orElse(null);
            WebSocketUrl url = configured != null ? configured : derivedUrl(address);
            certificate.refresh(url.host());
            server =
                    new ProcessSettings.Server(
                            address, config.joinPort(), configured != null, certificate.pem());
            gossip.publishEntryPoint(
                    url.fingerprint() != null
                            ? url
                            : url.withFingerprint(certificate.fingerprint()));
            failure = null;
        } catch (IOException e) {
            failure = e.getMessage();
        }
    }

    /// The listener's own address, or the node's first endpoint; a public one is preferred.
    private WebSocketUrl derivedUrl(Endpoint listener) throws IOException {
        if (listener.address().toInetAddress().isLoopbackAddress()) {
            throw new IOException("a listener on loopback needs `websocket-url`");
        }
        List<HostPort> all = new ArrayList<>(endpoints);
        if (!listener.address().toInetAddress().isAnyLocalAddress()) {
            all.addFirst(HostPort.of(listener.address(), listener.port()));
        }
        for (HostPort each :
                Stream.concat(all.stream().filter(PublicAddresses::isPublic), all.stream())
                        .toList()) {
            try {
                return WebSocketUrl.of(each.host(), listener.port());
            } catch (IllegalArgumentException _) {
                // TLS has stricter rules for names.
            }
        }
        throw new IOException("no endpoint is usable in a URL, so it needs `websocket-url`");
    }

    @Nullable Diagnosis problem() {
        String reason = failure != null ? failure : conflict();
        return reason == null ? null : misconfigured(reason);
    }

    /// Such as a bridge's address, at which the derived URL would not arrive.
    private boolean isInternal(IpAddress listener) {
        HostPort at = HostPort.of(listener, config.tunnelPort());
        return !listener.toInetAddress().isAnyLocalAddress()
                && !PublicAddresses.isPublic(at)
                && gossip.view().own().content().endpoints().stream()
                        .noneMatch(it -> it.host().equals(at.host()));
    }

    private @Nullable String conflict() {
        if (config.get(Settings.WEBSOCKET).isEmpty()) {
            return config.get(Settings.WEBSOCKET_URL).isEmpty()
                            && config.get(Settings.WEBSOCKET_CERTIFICATE).isEmpty()
                    ? null
                    : "`websocket` is not set to a port";
        }
        if (config.get(Settings.WEBSOCKET_KEY).isPresent()
                && config.get(Settings.WEBSOCKET_CERTIFICATE).isEmpty()) {
            return "`websocket-key` needs `websocket-certificate`";
        }
        if (config.get(Settings.WEBSOCKET_URL).isEmpty()
                && isInternal(config.get(Settings.WEBSOCKET).orElseThrow().address())) {
            return "`websocket` names a private address that is no endpoint, so it needs `websocket-url`";
        }
        return config.get(Settings.RELAY) == 0
                ? "with `relay = off`, its clients reach no other member"
                : null;
    }

    static Diagnosis misconfigured(String reason) {
        return ProblemCode.WEBSOCKET_FAILED
                .of("this entry point is misconfigured")
                .because(reason)
                .fix(
                        "correct the settings in "
                                + AgentConfig.FILE
                                + " or the files that they name, and restart the agent",
                        "systemctl restart warren");
    }
}
