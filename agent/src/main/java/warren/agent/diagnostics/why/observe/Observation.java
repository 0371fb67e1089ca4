// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.observe;

import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.why.resolve.Connection;
import warren.control.Diagnosis;
import warren.control.PathInfo;

/// Everything that the tests of one connection have found.
///
/// @param pings whether the destination has answered a ping from the source, or any test from the
///     gateway of a device
/// @param stall why transfers hang although small packets pass; null if no test has shown that
/// @param route the path between the two nodes; null if both ends are on one node
/// @param size see [warren.control.Attempt#mtu]
/// @param slow null unless the round trip is long
public record Observation(
        Connection connection,
        Reply reply,
        PortChecks.State port,
        Inspection path,
        boolean pings,
        @Nullable Diagnosis stall,
        @Nullable PathInfo route,
        @Nullable Integer size,
        @Nullable Diagnosis slow) {
    /// For a source on another node that cannot try its connections.
    public static Observation untried(
            Connection connection, String reason, PortChecks.State port, Inspection path) {
        return new Observation(
                connection,
                Reply.notTried(reason),
                port,
                port.forbids(connection) ? Inspection.WORKING : path,
                false,
                null,
                null,
                null,
                null);
    }
}
