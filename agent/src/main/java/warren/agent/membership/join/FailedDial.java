// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.BusySignal;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.control.RefusedException;
import warren.net.IpAddress;
import warren.websocket.DialException;
import warren.websocket.JoinStream;

/// Why a join failed at one address. Immutable.
///
/// @param label names the address in messages
/// @param address null if the name was not resolved, or if a proxy was in between
public record FailedDial(
        JoinAddress seed,
        String label,
        @Nullable IpAddress address,
        Cause cause,
        IOException error) {
    /// The causes, beginning with those that reveal the most about the member.
    public enum Cause {
        /// The member limits the rate of joins, and asks this node to try again.
        BUSY,
        /// The agent shares no secret with this member.
        WRONG_SECRET,
        /// A node answers, but it did not issue the invitation.
        OTHER_NODE,
        /// The connection ended before the exchange did.
        CLOSED,
        INVALID_REPLY,
        /// The connection was opened, and the exchange timed out.
        STALLED,
        /// The entry point's listener answers, but its agent does not.
        AGENT_STOPPED,
        /// A proxy, TLS or HTTP has failed. The error is a [DialException] that says how.
        WEBSOCKET,
        /// The issuer, which should open the connection, has not done so.
        NOT_DIALED,
        UNRESOLVED,
        REFUSED,
        /// A timeout, or an ICMP error that a dead host and a firewall can both cause.
        NO_ANSWER,
        NO_ROUTE,
        NO_COMMON_IP_VERSION;

        /// An error that [FailedDial#of] attributes to this cause.
        public IOException error(String message) {
            return new Classified(this, message);
        }
    }

    private static final class Classified extends IOException {
        private static final long serialVersionUID = 1;

        private final Cause kind;

        Classified(Cause kind, String message) {
            super(message);
            this.kind = kind;
        }
    }

    /// Connects, and marks a failure so that [#of] can tell it from a failure of the exchange.
    public static JoinConnection connect(JoinAddress.Target target, Host host) throws IOException {
        try {
            return BusySignal.watch(target.dialer().dial(host));
        } catch (DialException | Classified | RefusedException e) {
            throw e;
        } catch (IOException e) {
            Cause cause =
                    switch (e) {
                        case JoinStream.AgentStoppedException _ -> Cause.AGENT_STOPPED;
                        case ConnectException _ -> Cause.REFUSED;
                        // These stand for the ICMP errors of a firewall, in IPv4 and IPv6.
                        case NoRouteToHostException _, BindException _ -> Cause.NO_ANSWER;
                        case SocketException _ -> Cause.NO_ROUTE;
                        default -> Cause.NO_ANSWER;
                    };
            throw cause.error(String.valueOf(e.getMessage()));
        }
    }

    /// @param error from [#connect], or from the exchange that followed
    public static FailedDial of(JoinAddress seed, JoinAddress.Target target, IOException error) {
        Cause cause =
                switch (error) {
                    case Classified known -> known.kind;
                    case BusySignal.BusyException _ -> Cause.BUSY;
                    case DialException _ -> Cause.WEBSOCKET;
                    case SocketTimeoutException _ -> Cause.STALLED;
                    default -> Cause.CLOSED;
                };
        IpAddress address = target.address();
        if (seed instanceof JoinAddress.WebSocket entry
                && error instanceof DialException dial
                && !dial.viaProxy()) {
            address = entry.url().address();
        }
        return new FailedDial(seed, target.label(), address, cause, error);
    }

    static FailedDial of(JoinAddress seed, Cause cause, String message) {
        return new FailedDial(seed, seed.toString(), null, cause, cause.error(message));
    }

    public static FailedDial unresolved(JoinAddress seed) {
        return of(seed, Cause.UNRESOLVED, "unknown host");
    }

    /// Whether nothing at all came back from the address.
    public boolean isSilent() {
        return cause == Cause.NO_ANSWER
                || cause == Cause.NO_ROUTE
                || (error instanceof DialException dial
                        && dial.kind() == DialException.Kind.NO_RESPONSE);
    }

    /// Attributes silence to the IP version if this host's addresses all have the other version.
    public FailedDial seenFrom(List<IpAddress> own) {
        if (address == null
                || !isSilent()
                || own.isEmpty()
                || address.toInetAddress().isLoopbackAddress()) {
            return this;
        }
        boolean v4 = address.isV4();
        if (own.stream().anyMatch(it -> it.isV4() == v4)) {
            return this;
        }
        Cause mismatch = Cause.NO_COMMON_IP_VERSION;
        String message = "this host has no " + (v4 ? "IPv4" : "IPv6") + " address";
        return new FailedDial(seed, label, address, mismatch, mismatch.error(message));
    }

    public String line() {
        return label + ": " + error.getMessage();
    }
}
