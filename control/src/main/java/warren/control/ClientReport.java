// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// The recent clients of the servers that `warren access suggest` watches.
///
/// @param missing only nodes that run one of the servers
public record ClientReport(List<Server> servers, List<MissingNode> missing) implements Message {
    /// What a rule for one name on one network would have to admit.
    ///
    /// @param name `*` stands for the servers whose name is unknown
    /// @param alsoAdmitted the names of the containers that were not seen, but share the name of an
    ///     [Entry]
    /// @param unnamed the traffic that no [Entry] can admit
    /// @param refused the traffic that is refused already
    public record Server(
            String name,
            String network,
            List<Entry> entries,
            List<String> alsoAdmitted,
            List<ConnectionSummary> unnamed,
            List<ConnectionSummary> refused)
            implements Message {}

    /// One client, by the name that a rule can use for it, at one port.
    ///
    /// @param protocol `tcp` or `udp`
    public record Entry(String client, int port, String protocol) implements Message {}
}
