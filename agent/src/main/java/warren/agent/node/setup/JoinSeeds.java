// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.websocket.EntryDialing;
import warren.cluster.join.Invitation;
import warren.cluster.join.JoinToken;
import warren.cluster.node.HostPort;
import warren.control.RefusedException;
import warren.control.text.UserText;
import warren.net.WebSocketUrl;
import warren.websocket.ProxySettings;

/// The addresses that `join` tries in order. Immutable.
record JoinSeeds(List<JoinAddress> addresses) {
    /// Puts `via` first and the entry point last. The default port of `via` is the issuer's join
    /// port, and its default fingerprint is the entry point's.
    ///
    /// @param entryPoint from the invitation; null if it has none
    static JoinSeeds of(
            @Nullable String via,
            List<HostPort> listed,
            @Nullable WebSocketUrl entryPoint,
            ProxySettings proxies)
            throws RefusedException {
        return of(via, listed.getFirst().port(), listed, entryPoint, proxies);
    }

    /// The address for a secret file, which lists none. The default port is this host's join port.
    static JoinSeeds only(@Nullable String via, AgentConfig config) throws RefusedException {
        if (via == null) {
            throw RefusedException.of("a secret file names no member", "add `--via HOST`");
        }
        return of(via, config.joinPort(), List.of(), null, EntryDialing.proxies(config));
    }

    /// For an invitation whose issuer opens the connections.
    static JoinSeeds inbound(
            @Nullable String via,
            Invitation invitation,
            AgentConfig config,
            BooleanSupplier superseded)
            throws RefusedException {
        if (via != null) {
            throw RefusedException.of(
                    "the issuer of this invitation connects to this host", "omit --via");
        }
        return new JoinSeeds(
                List.of(new JoinAddress.Inbound(config.joinPort(), invitation.id(), superseded)));
    }

    private static JoinSeeds of(
            @Nullable String via,
            int defaultPort,
            List<HostPort> listed,
            @Nullable WebSocketUrl entryPoint,
            ProxySettings proxies)
            throws RefusedException {
        List<JoinAddress> all = new ArrayList<>(JoinAddress.tcp(listed));
        String text = via == null ? null : UserText.value(via);
        try {
            if (text != null && text.contains("/")) {
                WebSocketUrl url = WebSocketUrl.parse(text);
                if (url.fingerprint() == null && entryPoint != null) {
                    url = url.withFingerprint(entryPoint.fingerprint());
                }
                all.addFirst(new JoinAddress.WebSocket(url, proxies));
            } else if (text != null) {
                HostPort first = HostPort.parse(text, defaultPort);
                all = new ArrayList<>(JoinAddress.tcp(merge(List.of(first), listed)));
                WebSocketUrl moved = entryPoint == null ? null : atHost(entryPoint, first.host());
                if (moved != null) {
                    all.add(new JoinAddress.WebSocket(moved, proxies));
                }
            }
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(
                    "invalid --via: " + e.getMessage(),
                    "write HOST[:PORT], or the whole URL in the entry point's `warren status`");
        }
        if (entryPoint != null) {
            all.add(new JoinAddress.WebSocket(entryPoint, proxies));
        }
        return new JoinSeeds(all.stream().distinct().toList());
    }

    /// Null for a name that TLS does not allow, such as one with an underscore.
    private static @Nullable WebSocketUrl atHost(WebSocketUrl url, String host) {
        try {
            return url.withHost(host);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    JoinSeeds startingWith(JoinAddress first) {
        return new JoinSeeds(
                Stream.concat(Stream.of(first), addresses.stream()).distinct().toList());
    }

    JoinSeeds without(List<HostPort> own) {
        List<JoinAddress> excluded = JoinAddress.tcp(own);
        return new JoinSeeds(addresses.stream().filter(it -> !excluded.contains(it)).toList());
    }

    List<HostPort> tcp() {
        return addresses.stream()
                .filter(JoinAddress.Tcp.class::isInstance)
                .map(it -> ((JoinAddress.Tcp) it).at())
                .toList();
    }

    /// Both lists in order, without duplicates, and cut to the number that a token can hold.
    static List<HostPort> merge(List<HostPort> first, List<HostPort> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .limit(JoinToken.MAX_SEEDS)
                .toList();
    }
}
