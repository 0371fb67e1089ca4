// SPDX-License-Identifier: Apache-2.0
package warren.cluster.policy;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.WorkerLimits;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.WorkerSecret;
import warren.net.IpAddress;

/// Decides on each kind of message from a worker. An admin may send anything. Each protocol maps
/// its messages to an [Input], and no switch has a default, so a new kind of message does not
/// compile without a decision. `docs/adr/0048` has the reasons, and lists the classes that limit
/// names, addresses and packets. Pure.
public final class WorkerPolicy {
    private WorkerPolicy() {}

    public enum Input {
        /// A ping, an answer or a roll call. Each report that it carries gets its own decision.
        PROBE,
        /// A step of comparing member tables or name pages.
        SYNC,
        /// A page of names, which has the signature of its own node.
        NAME_PAGE,
        /// Hashes that would prove this node's networks or names to be up to date.
        DIGEST,
        NETWORK_ENTRIES,
        /// A request that this node opens a connection.
        CONNECTION_TEST,
        /// A question about this node's containers, invitations or paths to third nodes.
        INVENTORY,
        /// A request for grants, a description or a test, whose receiver picks what to answer with
        /// [#mayUse] and [#mayAskAbout].
        REQUEST,
        /// A response to this node's request, which counts only for the sender's own addresses.
        RESPONSE
    }

    public enum Decision {
        ACCEPT,
        /// The message may be true, but only an admin's word counts.
        ASK_ADMIN,
        /// The message is about an admin's health, which this node then tests itself. Otherwise a
        /// worker could keep a dead admin alive, or make a running one expire and take its
        /// addresses.
        TEST,
        /// Answer the message, but do not conclude from it that this node is up to date.
        ANSWER_ONLY,

        IGNORE
    }

    public static Decision decide(NodeRecord sender, Input input) {
        if (!sender.isWorker()) {
            return Decision.ACCEPT;
        }
        return switch (input) {
            case PROBE, SYNC, NAME_PAGE, REQUEST, RESPONSE -> Decision.ACCEPT;
            case DIGEST -> Decision.ANSWER_ONLY;
            case NETWORK_ENTRIES -> Decision.ASK_ADMIN;
            case CONNECTION_TEST, INVENTORY -> Decision.IGNORE;
        };
    }

    public static boolean accepts(NodeRecord sender, Input input) {
        return decide(sender, input) == Decision.ACCEPT;
    }

    /// Whether a member may ask about a node's path or connections.
    ///
    /// @param node null if the question names no known node
    public static boolean mayAskAbout(NodeRecord sender, @Nullable NodeId node) {
        return !sender.isWorker() || sender.id().equals(node);
    }

    /// Whether a member may get grants, descriptions and diagnostics for a container.
    ///
    /// @param container its IPv4 address; null if the question names no container
    public static boolean mayUse(NodeRecord sender, @Nullable IpAddress container) {
        WorkerLimits limits = sender.content().limits();
        return limits == null
                || (container != null
                        && limits.overlay().prefix().contains(container)
                        && limits.hasNetwork(limits.overlay().around(container).number()));
    }

    /// Whether a member's labels may configure proxies.
    public static boolean mayShare(NodeRecord member) {
        WorkerLimits limits = member.content().limits();
        return limits == null || limits.shares();
    }

    /// Decides on a report about a node other than the receiver. A worker adds no node, forgets
    /// none, and restores no node but itself. Either change would move addresses between nodes.
    ///
    /// @param sender the node that sealed the datagram, never the accuser that a report names
    /// @param about as the receiver knows it; null if the node is unknown
    public static Decision decideReport(
            NodeRecord sender, @Nullable KnownNode about, MemberState reported) {
        if (!sender.isWorker()) {
            return Decision.ACCEPT;
        }
        if (about == null
                || reported == MemberState.FORGOTTEN
                || (!about.state().isListed() && !about.record().id().equals(sender.id()))) {
            return Decision.ASK_ADMIN;
        }
        return speaksForHealth(sender, about.record()) ? Decision.ACCEPT : Decision.TEST;
    }

    /// Whether this node believes a member's report, or indirect answer, that a node runs or does
    /// not.
    public static boolean speaksForHealth(NodeRecord member, NodeRecord about) {
        return !member.isWorker() || about.isWorker();
    }

    /// Whether a genuine record may be stored, whoever has sent it.
    ///
    /// @param held the node's previous record; null if an admin has introduced the node
    public static boolean acceptsRecord(NodeRecord record, @Nullable NodeRecord held) {
        WorkerLimits limits = record.content().limits();
        return (held == null || Objects.equals(held.workerTerms(), record.workerTerms()))
                && (limits == null
                        || (record.content().trusted().isEmpty()
                                && record.content().claims().stream()
                                        .allMatch(it -> limits.allows(it))));
    }

    /// Whether a node with this record may prove, and hold, this kind of secret.
    public static boolean mayHold(NodeRecord record, EpochSecret secret) {
        return switch (secret) {
            case ClusterSecret _ -> !record.isWorker();
            case WorkerSecret _ -> record.isWorker();
        };
    }

    /// Whether the newest secret admits a node that is not a member yet.
    ///
    /// @param invited the limits of the invitation that the node has redeemed; null if there is
    /// none
    public static boolean admitsNewNode(NodeRecord record, @Nullable WorkerLimits invited) {
        return !record.isWorker() || Objects.equals(record.content().limits(), invited);
    }

    /// Whether this node believes what a member says about secrets: a tag, an epoch's number, or an
    /// answer in the join exchange.
    public static boolean speaksForSecrets(NodeRecord member) {
        return !member.isWorker();
    }

    /// Whether a member holds this key, and [#speaksForSecrets].
    public static boolean isAdmin(IdentityKey key, NodeRecord member) {
        return member.identity().equals(key) && speaksForSecrets(member);
    }
}
