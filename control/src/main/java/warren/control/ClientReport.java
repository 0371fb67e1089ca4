// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The recent clients of the servers that `warren access suggest` watches.
///
/// @param missing only nodes that run one of the servers, or a client at a reused address
/// @param restarted the servers that have just been restarted or replaced, which erases their
///     conntrack tables
public record ClientReport(List<Server> servers, List<MissingNode> missing, List<String> restarted)
        implements Message {

    /// What a rule for one name on one network would have to admit.
    ///
    /// @param name `*` stands for the servers whose name is unknown
    /// @param qualifiedName `SERVICE.PROJECT`, if `name` now means the service of only one project
    /// @param containers those that have the name; for `*`, all containers of the network
    /// @param alternatives the other containers that share a name with one of them, such as a
    ///     standby
    /// @param possible the entries of containers that have had a client's address, if it is not
    ///     certain which container has connected
    /// @param alsoAdmitted the names of the containers that were not seen, but share the name of an
    ///     [Entry]
    /// @param unnamed the traffic that no [Entry] can admit
    /// @param refused the traffic that is refused already
    public record Server(
            String name,
            @Nullable String qualifiedName,
            String network,
            List<ConnectionSummary.End> containers,
            List<ConnectionSummary.End> alternatives,
            List<Entry> entries,
            List<Entry> possible,
            List<String> alsoAdmitted,
            List<ConnectionSummary> unnamed,
            List<ConnectionSummary> refused)
            implements Message {}

    /// One client, by the name that a rule can use for it, at one port.
    ///
    /// @param protocol `tcp` or `udp`
    public record Entry(String client, int port, String protocol) implements Message {}
}
