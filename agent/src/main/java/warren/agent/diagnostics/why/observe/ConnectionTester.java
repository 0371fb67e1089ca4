// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.agent.machine.container.Container;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.PingBurst;
import warren.cluster.node.Member;
import warren.control.Attempt;
import warren.control.Diagnosis;

/// Sends test packets from the network namespace of a connection's source. Sends no data.
/// Thread-safe; blocks until a reply or a timeout.
///
/// @param sender null if this node sends
/// @param limit the longest timeout of an [#attempt] by ping or TCP, however slow the path is
record ConnectionTester(
        Host host,
        DiagnosticClient client,
        Connection connection,
        @Nullable Container sender,
        Duration limit) {
    /// Pings are sent in groups, so that a single lost packet does not decide.
    private static final int PINGS = 3;

    /// How much longer than two round trips a further reply may take.
    private static final Duration MARGIN = Duration.ofMillis(300);

    ConnectionTester limitedTo(Duration newLimit) {
        return new ConnectionTester(host, client, connection, sender, newLimit);
    }

    /// @param port a TCP port; 0 to ping
    /// @param base the timeout on a fast path
    Reply attempt(int port, Duration base) {
        Member peer = connection.to().node();
        if (peer != null && connection.isToAgent()) {
            long start = host.nanoTime();
            return answered("a request", client.echoes(peer, 0, base), start);
        }
        Duration needed = peer == null ? base : base.plus(client.roundTrip(peer).multipliedBy(2));
        Duration timeout = Collections.min(List.of(needed, limit));
        try {
            return host.inside(sender, () -> port == 0 ? ping(timeout) : connect(port, timeout));
        } catch (IOException e) {
            return Reply.notTried("the agent cannot enter the container: " + e.getMessage());
        }
    }

    private Reply ping(Duration timeout) {
        // Conntrack treats all pings of one agent as one flow, and so do the forwarding counters.
        String _ = host.sendNewFlow(connection.address());
        long start = host.nanoTime();
        return answered("a ping", host.ping(connection.address(), PINGS, 1, 0, timeout) > 0, start);
    }

    private Reply connect(int port, Duration timeout) {
        String what = "a TCP connection" + (connection.hasPort() ? "" : " on port " + port);
        long start = host.nanoTime();
        try {
            host.connect(connection.address(), port, timeout);
            return reply(Reply.Kind.ANSWERED, what, "was accepted after", start);
        } catch (ConnectException _) {
            return reply(Reply.Kind.REFUSED, what, "was refused after", start);
        } catch (SocketTimeoutException _) {
            return answered(what, false, start);
        } catch (IOException e) {
            // The JDK has no exception type for a connection that is accepted and reset at once.
            if (String.valueOf(e.getMessage()).startsWith("Connection reset")) {
                return reply(Reply.Kind.ANSWERED, what, "was accepted and then reset after", start);
            }
            return reply(
                    Reply.Kind.REJECTED,
                    what,
                    "failed with \"" + e.getMessage() + "\" after",
                    start);
        }
    }

    private Reply answered(String what, boolean answered, long startNanos) {
        return answered
                ? reply(Reply.Kind.ANSWERED, what, "was answered after", startNanos)
                : reply(Reply.Kind.TIMED_OUT, what, "got no reply in", startNanos);
    }

    private Reply reply(Reply.Kind kind, String what, String result, long startNanos) {
        Duration time = Duration.ofNanos(host.nanoTime() - startNanos);
        return new Reply(
                kind,
                "%s from %s to %s %s %s"
                        .formatted(
                                what,
                                connection.from().title(),
                                connection.place(),
                                result,
                                Attempt.timeText(time.toNanos() / 1000)),
                time);
    }

    /// Null unless the source is a container whose own routes or firewall stop its packets.
    @Nullable Diagnosis blockedAtSource() {
        if (sender == null) {
            return null;
        }
        try {
            return host.inside(
                            sender,
                            () -> Optional.ofNullable(host.sendNewFlow(connection.address())))
                    .map(
                            error ->
                                    ConnectionProblems.blockedAtSource(
                                            connection, error, sender.netns()))
                    .orElse(null);
        } catch (IOException _) {
            return null; // the source has just stopped
        }
    }

    /// See [Host#passingSize].
    @Nullable Integer passingSize(int mtu, Reply first) {
        try {
            return host.inside(
                            sender,
                            () ->
                                    Optional.ofNullable(
                                            host.passingSize(
                                                    connection.address(),
                                                    mtu,
                                                    timeoutAfter(first))))
                    .orElse(null);
        } catch (IOException _) {
            return null; // the source has just stopped
        }
    }

    /// Measures the packet loss to the destination.
    PingBurst burst(Duration timeout) {
        try {
            return host.inside(sender, () -> PingBurst.send(host, connection.address(), timeout));
        } catch (IOException _) {
            return new PingBurst(0, false); // the source has just stopped
        }
    }

    /// The timeout for further tests of a destination that has replied.
    static Duration timeoutAfter(Reply first) {
        return first.time().multipliedBy(2).plus(MARGIN);
    }
}
