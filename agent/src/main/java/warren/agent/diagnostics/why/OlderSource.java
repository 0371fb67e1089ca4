// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Ports;
import warren.agent.diagnostics.remote.DiagnosticClient;
import warren.cluster.node.Capability;
import warren.cluster.node.Member;

/// Checks a path that starts on a node whose agent is too old to try connections. Thread-safe.
record OlderSource(WhyRequests requests, Member older) {
    /// The timeouts of an older agent are fixed, and may expire from this round trip on.
    private static final Duration OLDER_LIMIT = Duration.ofMillis(400);

    /// An older agent has fixed timeouts, so it can report a failure on a busy host or a slow path.
    /// Such a report needs a confirmation, unless the destination's node is silent here too.
    PathInspection checkPath(Connection connection) throws IOException {
        PathInspection path = ask(connection);
        Member destination = connection.to().node();
        if (path.fault() == null
                || (destination != null
                        && !requests.client()
                                .echoes(destination, 0, DiagnosticClient.PING_TIMEOUT))) {
            return path;
        }
        if (roundTrip(destination).compareTo(OLDER_LIMIT) < 0) {
            return ask(connection);
        }
        return path.blamesTimeouts() ? retest(path, destination) : path;
    }

    /// An older agent checks only the path between two addresses.
    private PathInspection ask(Connection connection) throws IOException {
        String to =
                Objects.toString(
                        connection.to().address(),
                        requests.targets().nodeId(connection.to()).toString());
        WhyRequests.Response response = requests.send(older, connection.from(), to);
        return response.detail() == null
                ? response.path()
                : PathInspection.fromOlder(older.record().name(), response.detail());
    }

    /// Estimates the round trip between two nodes from this node's round trips to both.
    ///
    /// @param destination null for this node
    private Duration roundTrip(@Nullable Member destination) {
        if (destination == null) {
            return requests.client().roundTrip(older);
        }
        return destination.id().equals(older.id())
                ? Duration.ZERO
                : requests.client().roundTrip(older).plus(requests.client().roundTrip(destination));
    }

    /// Lets the destination's node test the tunnel, with timeouts that follow the round trip.
    private PathInspection retest(PathInspection path, @Nullable Member destination)
            throws IOException {
        if (destination != null && !destination.record().supports(Capability.CONNECTION_TESTS)) {
            return path.withoutTimeouts(PathProblems.tooSlowForOlder(older.record().name()));
        }
        Target from = requests.targets().node(destination);
        var to = new Service(older.id().toString(), Ports.ALL);
        WhyReport reverse =
                destination == null
                        ? requests.local().test(from, to, /* forMember= */ false)
                        : requests.send(destination, from, to.toString()).report(from.nodeName());
        return reverse != null && reverse.isGood() ? path.withoutTimeouts(null) : path;
    }
}
