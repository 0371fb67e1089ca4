// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// What one agent asks another inside the tunnel. All of it is read-only.
///
/// @param ask what is asked for
/// @param node the id of the node it is about
/// @param target a container's address or name, or what [WhyRequest] calls `to`; null if the
///     question is about the node alone
/// @param by the id of the member that is to answer, if the receiver shall pass the question on,
///     which it does with [Ask#SIDE] alone; null for the receiver itself
public record MemberQuestion(Ask ask, String node, @Nullable String target, @Nullable String by)
        implements Message {
    /// The kinds of questions. An agent does not answer those that it does not know.
    public enum Ask {
        /// The receiver's address in the overlay network, as a [ContainerStatus]. The question may
        /// end with spaces, and the answer is as long.
        ECHO,
        /// The receiver's side of the path to a node: a [PathSide].
        SIDE,
        /// An [Explanation] of the way to `target` from the receiver, or from its container with
        /// the address `node`.
        WHY,
        /// The receiver's [PingReport] of its path to a node.
        PING,
        /// Whether the receiver can connect to the join port of a node: a [Step].
        KNOCK,
        /// The receiver's [MatrixRow] for the comma-separated node IDs in `target`.
        PATHS
    }

    /// A question to the receiver itself.
    public static MemberQuestion about(Ask ask, String node, @Nullable String target) {
        return new MemberQuestion(ask, node, target, null);
    }

    /// The same question for another member, to which the receiver passes it on; null for the
    /// receiver itself.
    public MemberQuestion by(@Nullable String id) {
        return new MemberQuestion(ask, node, target, id);
    }
}
