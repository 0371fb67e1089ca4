// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;
import warren.cluster.node.HostPort;
import warren.control.RefusedException;
import warren.net.IpAddress;
import warren.net.WebSocketUrl;
import warren.websocket.ProxySettings;

/// Where a member accepts join exchanges. Immutable; its text form is for messages.
public sealed interface JoinAddress {
    /// Opens a new connection.
    interface Dialer {
        JoinConnection dial(Host host) throws IOException;
    }

    /// One way to reach an address.
    ///
    /// @param label names it in messages
    /// @param address the member's; null if a proxy may be in between
    record Target(String label, @Nullable IpAddress address, Dialer dialer) {}

    /// May block on DNS.
    List<Target> resolve() throws UnknownHostException;

    static List<JoinAddress> tcp(Collection<HostPort> addresses) {
        return addresses.stream().<JoinAddress>map(Tcp::new).toList();
    }

    /// A member's join port.
    record Tcp(HostPort at) implements JoinAddress {
        @Override
        public List<Target> resolve() throws UnknownHostException {
            return Stream.of(InetAddress.getAllByName(at.host())).map(this::target).toList();
        }

        private Target target(InetAddress resolved) {
            IpAddress address = IpAddress.of(resolved);
            HostPort literal = HostPort.of(address, at.port());
            String label = literal.equals(at) ? at.toString() : at + " at " + literal;
            return new Target(label, address, host -> host.dial(resolved, at.port()));
        }

        @Override
        public String toString() {
            return at.toString();
        }
    }

    /// This host's own join port, to which the issuer of an invitation connects.
    ///
    /// @param superseded whether another request is waiting to replace this join
    record Inbound(int port, InvitationId invitation, BooleanSupplier superseded)
            implements JoinAddress {
        /// Longer than any pause between the issuer's attempts.
        public static final Duration TIMEOUT = Duration.ofSeconds(30);

        @Override
        public List<Target> resolve() {
            return List.of(new Target(toString(), null, this::accept));
        }

        private JoinConnection accept(Host host) throws IOException {
            JoinConnection issuer =
                    host.awaitIssuer(port, Invitation.greeting(invitation), TIMEOUT, superseded);
            if (issuer == null && superseded.getAsBoolean()) {
                throw RefusedException.of(
                        "cannot join: another init, join or leave has replaced this join", null);
            }
            if (issuer == null) {
                throw FailedDial.Cause.NOT_DIALED.error(
                        "no connection from the issuer in " + TIMEOUT.toSeconds() + " s");
            }
            return issuer;
        }

        @Override
        public String toString() {
            return "TCP port " + port + " of this host";
        }
    }

    /// An entry point's listener.
    record WebSocket(WebSocketUrl url, ProxySettings proxies) implements JoinAddress {
        @Override
        public List<Target> resolve() {
            return List.of(new Target(toString(), null, host -> host.dial(url, proxies)));
        }

        @Override
        public String toString() {
            return url.location();
        }
    }
}
