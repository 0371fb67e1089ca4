// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// A diagnostic request from one agent to another, sent through the tunnel. Changes no state.
///
/// @param ask the request type
/// @param node the id of the node it is about
/// @param target a container's address or name, or what [WhyRequest] calls `to`; null if the
///     request is only about the node
/// @param by the id of the member to forward the request to, supported only for [Ask#SIDE]; null
///     for the receiver itself
public record MemberQuestion(Ask ask, String node, @Nullable String target, @Nullable String by)
        implements Message {
    /// The request types. An agent ignores unknown ones.
    public enum Ask {
        /// The receiver's address in the overlay network, as a [ContainerStatus]. The request may
        /// be padded with spaces; the response is padded to match.
        ECHO,
        /// The receiver's side of the path to a node: a [PathSide].
        SIDE,
        /// An [Explanation] of the path to `target` from the receiver, or from its container with
        /// the address `node`.
        WHY,
        /// The receiver's [PingReport] of its path to a node.
        PING,
        /// Whether the receiver can connect to the join port of a node: a [Step].
        KNOCK,
        /// The receiver's [MatrixRow] for the comma-separated node IDs in `target`.
        PATHS,
        /// Whether an access rule admits the IPv4 address or node ID `node`: a [Step]. `target` is
        /// the container's address, a space, and ports as in a rule or `/other` for a ping.
        ACCESS,
        /// The [ContainerRule]s for the comma-separated addresses in `target`.
        RULES,

        /// Which network the receiver's container `target` uses, if Warren has not attached it.
        PLACEMENT,

        /// The receiver's invitations that the eviction of `node` cancels.
        INVITATIONS
    }

    /// A request for the receiver itself.
    public static MemberQuestion about(Ask ask, String node, @Nullable String target) {
        return new MemberQuestion(ask, node, target, null);
    }

    /// The same request, for the receiver to forward to member `id`; null for the receiver itself.
    public MemberQuestion by(@Nullable String id) {
        return new MemberQuestion(ask, node, target, id);
    }
}
