// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.cluster.join.JoinFailure;
import warren.cluster.node.HostPort;
import warren.control.Diagnosis;
import warren.control.NodeRef;
import warren.control.Remedy;
import warren.control.text.NameList;

/// The text of the problems with membership and cluster secrets.
final class MemberProblems {
    /// How many members `status` names.
    static final int MAX_NAMED = 4;

    private static final String REJOIN = "warren leave --force && warren join -";
    private static final Remedy REJOIN_HERE =
            Remedy.of(
                    "to rejoin, reset this node and paste a new invitation for the same role",
                    REJOIN);
    private static final String COMPARE =
            "compare `warren peers` on both nodes, and rejoin the side that was cut off from the rest of the cluster";
    private static final String UPGRADE_OTHERS =
            "upgrade all other nodes, then see /usr/share/doc/warren/reference/compatibility.md";

    private MemberProblems() {}

    /// @param reason `EVICTED` or `OUTDATED`
    /// @param author see [Rejoiner.OwnEviction]
    static Diagnosis denied(JoinFailure reason, @Nullable String author) {
        if (reason != JoinFailure.EVICTED) {
            return ProblemCode.SECRET_OUTDATED
                    .of("the cluster rotated its secret and has no earlier record of this node")
                    .fix(REJOIN_HERE);
        }
        Diagnosis problem =
                ProblemCode.EVICTED.of("this node was evicted from the cluster").fix(REJOIN_HERE);
        return author == null
                ? problem
                : problem.because("a member says that " + author + " evicted this node");
    }

    /// @param sender null if the member that sent the denial is unknown
    static Diagnosis doubtfulDenial(JoinFailure reason, @Nullable NodeRef sender) {
        String name = sender == null ? "a member" : sender.name();
        Diagnosis problem =
                ProblemCode.SECRET_MISMATCH
                        .of(name + " rejects this node, but some peers are still alive")
                        .because(name + " says that " + denied(reason, null).summary())
                        .fix(
                                "if `warren peers` on a node that you trust does not list this node, rejoin with a new invitation",
                                REJOIN);
        return sender == null
                ? problem
                : problem.fix(
                        "if this node is listed there, evict " + name,
                        "warren evict " + sender.id());
    }

    static Diagnosis outdated(String member, int own, long theirs) {
        return ProblemCode.SECRET_OUTDATED
                .of("this node missed too many secret rotations")
                .because(epochs(member, own, theirs))
                .fix(REJOIN_HERE);
    }

    static Diagnosis memberAhead(String member, int own, long theirs) {
        return ProblemCode.SECRET_MISMATCH
                .of(member + " is too many secret rotations ahead of this node")
                .because(epochs(member, own, theirs))
                .fix(COMPARE);
    }

    static Diagnosis memberBehind(String member, int own, long theirs) {
        return ProblemCode.SECRET_MISMATCH
                .of(member + " missed too many secret rotations")
                .because(epochs(member, own, theirs))
                .fix(member + " must rejoin, so follow the steps shown there", "warren status");
    }

    private static String epochs(String member, int own, long theirs) {
        return "epoch " + own + " here, " + theirs + " on " + member;
    }

    static Diagnosis unidentifiedAgent(JoinAddress address, NodeRef member) {
        return ProblemCode.SECRET_MISMATCH
                .of("the agent at " + address + " rejects this node's cluster secrets")
                .because("that agent has not proved that it is " + member.name())
                .fix(
                        "if `warren status` on that host shows another node, and "
                                + member.name()
                                + " is gone for good, forget it here",
                        "warren forget " + member.id())
                .fix("if that host still runs " + member.name() + ", " + COMPARE);
    }

    static Diagnosis incompatible(List<String> members) {
        return ProblemCode.SECRET_MISMATCH
                .of(
                        NameList.of(members, MAX_NAMED)
                                + " and this node have incompatible cluster secrets")
                .fix(
                        "decide which side to keep, and on the nodes of the other side, rejoin with a new invitation",
                        REJOIN);
    }

    static Diagnosis joinPortInUse(int port, IOException error) {
        return ProblemCode.JOIN_PORT_IN_USE
                .of("nodes cannot join through this node")
                .because(String.valueOf(error.getMessage()))
                .fix(
                        "find and stop the program that uses the port, since joins fail until the port is free",
                        "ss -tlnp 'sport = :" + port + "'");
    }

    static Diagnosis secondCluster() {
        return ProblemCode.SECOND_CLUSTER
                .of("this host may have created a second cluster by mistake")
                .because(
                        "an unknown node has asked for a member of its cluster at this address in the last five minutes")
                .because("this host therefore admits no nodes with the secret file")
                .fix(
                        "if this host replaces that member, reset it and any nodes that have joined it,"
                                + " and paste an invitation from the other cluster",
                        "warren leave && warren join -")
                .fix(
                        "to keep both clusters, run `warren forget` for the old member in the other cluster");
    }

    static Diagnosis secretFileValid() {
        return ProblemCode.SECRET_FILE_VALID
                .of("the secret file that created this cluster still admits nodes")
                .because("anyone who can read a copy, for example in a VM's user data, can join")
                .fix(
                        "rotate the secret on an admin, and add further hosts with invitations",
                        "warren secret rotate");
    }

    static Diagnosis stillRunning(NodeRef evicted) {
        return ProblemCode.EVICTED_NODE_RUNNING
                .of("evicted node %s (%s) is still running".formatted(evicted.name(), evicted.id()))
                .because("its agent has recently contacted this node")
                .fix(
                        "on "
                                + evicted.name()
                                + ", delete the membership, after which that host needs a new invitation",
                        "warren leave --force")
                .fix("if the machine was stolen, do nothing, because it is locked out");
    }

    /// @param failure of the last exchange with the peer; null if none has failed
    static Diagnosis pending(
            NodeRef peer, List<HostPort> addresses, @Nullable IOException failure) {
        String name = peer.name();
        Diagnosis problem =
                switch (failure) {
                    case null ->
                            waiting(name, "has not connected since the upgrade")
                                    .fix(
                                            "on "
                                                    + name
                                                    + ", check that Warren is upgraded and that its agent runs",
                                            "warren status");
                    case JoinDialer.NotJoinedException e ->
                            switch (e.reason()) {
                                case null ->
                                        waiting(
                                                        name,
                                                        "does not answer at "
                                                                + NameList.all(addresses))
                                                .fix("upgrade " + name + " and start its agent");
                                case WRONG_VERSION ->
                                        waiting(name, "still runs the old release")
                                                .fix("upgrade " + name);
                                case WRONG_SECRET ->
                                        waiting(name, "may have moved or changed its secret")
                                                .because(String.valueOf(e.getMessage()))
                                                .fix(UPGRADE_OTHERS);
                                case OUTDATED ->
                                        waiting(name, "does not accept this node's secrets")
                                                .fix(UPGRADE_OTHERS);
                                default ->
                                        waiting(name, "refused")
                                                .because(String.valueOf(e.getMessage()))
                                                .fix(
                                                        "look for the reason on " + name,
                                                        "warren status");
                            };
                    default ->
                            waiting(name, "could not be added")
                                    .because(String.valueOf(failure.getMessage()))
                                    .fix(ProblemCode.CHECK_LOG);
                };
        return problem.fix(
                "if " + name + " is gone for good, evict it", "warren evict " + peer.id());
    }

    private static Diagnosis waiting(String name, String state) {
        return ProblemCode.MIGRATION_PENDING.of("waiting for node " + name + ", which " + state);
    }
}
