// SPDX-License-Identifier: Apache-2.0
package warren.agent.join;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.host.Host;
import warren.agent.host.JoinConnection;
import warren.cluster.node.HostPort;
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
