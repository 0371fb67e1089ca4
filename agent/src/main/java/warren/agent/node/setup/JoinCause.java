// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import warren.agent.base.problem.ProblemCode;
import warren.agent.membership.join.FailedDial;
import warren.agent.membership.join.FailedDial.Cause;
import warren.agent.membership.join.JoinAddress;
import warren.agent.membership.join.JoinDialer;
import warren.agent.membership.peer.PublicAddresses;
import warren.agent.membership.websocket.EntryDialing;
import warren.cluster.join.JoinFailure;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.net.IpAddress;

/// Turns the facts of a failed join into a summary, evidence and remedies. Immutable.
///
/// The first [Cause] that occurred gives the summary. The main remedy of each relevant cause comes
/// before any alternative.
///
/// @param dials sorted by cause
public record JoinCause(List<FailedDial> dials, Credential credential) {

    private static final Remedy CHECK_MEMBER =
            Remedy.of("look for a problem on the member", "warren status");
    private static final Remedy START_AGENT =
            Remedy.of("start the agent on the member", "systemctl start warren");
    private static final Remedy USE_WEBSOCKET =
            Remedy.of(
                    "if this network allows only HTTPS, set `websocket = 443` on a member,"
                            + " restart its agent, and join with its invitation"
                            + " or with `--via` and the wss:// URL in its `warren status`");
    private static final Remedy USE_PUBLIC_ADDRESS =
            Remedy.of(
                    "if the member is behind NAT, as a cloud VM is, add `--via PUBLIC_HOST`,"
                            + " or run `warren endpoint --set PUBLIC_HOST` there and create a new invitation");

    private record Row(String summary, List<Remedy> remedies) {
        Row(String summary, Remedy... remedies) {
            this(summary, List.of(remedies));
        }
    }

    private static final Row SECRET_FILE_REFUSED =
            new Row(
                    "the member does not accept this secret file",
                    Remedy.of(
                            "use the same file as `warren init --secret-file` did on the first host"),
                    Remedy.of(
                            "if the cluster has rotated its secret, join with an invitation from `warren invite` on an admin"));

    /// @param own this host's underlay addresses
    public static RefusedException explain(
            JoinDialer.NotJoinedException failure, Credential credential, List<IpAddress> own) {
        JoinFailure reason = failure.reason();
        if (reason != null && failure.dials().isEmpty()) {
            boolean retryable = reason == JoinFailure.OUTDATED && credential.isInvitation();
            return new RefusedException(
                    denial(reason, credential, String.valueOf(failure.getMessage())), retryable);
        }
        List<FailedDial> dials =
                failure.dials().stream()
                        .map(it -> it.seenFrom(own))
                        .sorted(Comparator.comparing(FailedDial::cause))
                        .toList();
        return new RefusedException(new JoinCause(dials, credential).report(), reason == null);
    }

    /// What `status` reports during a join, which continues if its command is interrupted.
    public static Diagnosis running(boolean dialed, int joinPort) {
        Diagnosis problem =
                ProblemCode.JOIN_RUNNING
                        .of("this host is still trying to join a cluster")
                        .fix(
                                "wait for the result, which usually takes less than a minute",
                                "warren status --watch");
        return dialed
                ? problem.because(
                                "it waits for the invitation's issuer to connect to TCP port "
                                        + joinPort)
                        .fix(
                                "on the issuer, see which address it dials, and why that fails",
                                "warren invite list")
                : problem;
    }

    /// The problem that `status` reports until the next join.
    static Diagnosis lastJoin(Diagnosis refusal) {
        Diagnosis problem =
                new Diagnosis(
                        ProblemCode.JOIN_FAILED.label(),
                        "the last join failed: " + refusal.summary(),
                        refusal.evidence(),
                        refusal.remedies(),
                        null);
        return refusal.remedies().isEmpty() ? problem.fix("fix that and join again") : problem;
    }

    private static Diagnosis denial(JoinFailure reason, Credential credential, String message) {
        Diagnosis denial = Diagnosis.of(message);
        return switch (reason) {
            case WRONG_SECRET -> denial.fix(newInvitation(credential));
            case EVICTED -> denial.fix("run `warren leave --force`, and join again");
            case WRONG_VERSION -> denial.fix("install the same release of Warren on both hosts");
            case OUTDATED ->
                    switch (credential) {
                        case TOKEN -> denial;
                        case INVITATION, WORKER_INVITATION ->
                                Diagnosis.of("the secret was rotated meanwhile").fix("try again");
                        case SECRET_FILE ->
                                Diagnosis.of("the secret file admits no more nodes")
                                        .because(
                                                "the file has expired, the cluster has rotated its secret, or the member reports `second-cluster`")
                                        .fix(newInvitation(credential));
                    };
            default -> denial;
        };
    }

    private static Remedy newInvitation(Credential credential) {
        return Remedy.of(
                "join with a new invitation from `" + credential.inviteCommand() + "` on an admin");
    }

    private Diagnosis report() {
        List<Row> rows = dials.stream().filter(this::needsRemedy).map(this::row).toList();
        List<Remedy> remedies =
                Stream.concat(
                                rows.stream().flatMap(row -> row.remedies.stream().limit(1)),
                                rows.stream().flatMap(row -> row.remedies.stream()))
                        .distinct()
                        .limit(ProblemCode.MAX_REMEDIES)
                        .toList();
        List<String> evidence =
                new ArrayList<>(dials.stream().map(FailedDial::line).distinct().toList());
        if (remedies.contains(USE_PUBLIC_ADDRESS)
                && credential != Credential.SECRET_FILE
                && dials.stream().allMatch(JoinCause::isPrivate)) {
            evidence.add(
                    "the "
                            + (credential.isInvitation() ? "invitation" : "token")
                            + " holds only private addresses");
        }
        return new Diagnosis(Diagnosis.NO_CODE, rows.getFirst().summary, evidence, remedies, null);
    }

    /// One working address is enough. Once the member's host has answered, silence at another
    /// address needs no remedy. Another node at a private address proves nothing, because
    /// private addresses repeat.
    private boolean needsRemedy(FailedDial dial) {
        FailedDial best = dials.getFirst();
        if (dial.cause() == best.cause()) {
            return true;
        }
        boolean hostFound =
                switch (best.cause()) {
                    case BUSY, CLOSED, STALLED, AGENT_STOPPED -> true;
                    case WRONG_SECRET, OTHER_NODE -> !isPrivate(best) || isPrivate(dial);
                    default -> false;
                };
        return !hostFound
                && dial.cause() != Cause.NO_ROUTE
                && dial.cause() != Cause.NO_COMMON_IP_VERSION;
    }

    private Row row(FailedDial dial) {
        boolean invited = credential.isInvitation();
        boolean secretFile = credential == Credential.SECRET_FILE;
        String member = invited ? "the invitation's issuer" : "the member";
        String silence = invited ? member + " did not answer" : "no member answered";
        String port =
                switch (dial.seed()) {
                    case JoinAddress.Tcp tcp -> "TCP port " + tcp.at().port();
                    case JoinAddress.Inbound inbound -> "TCP port " + inbound.port();
                    case JoinAddress.WebSocket entryPoint -> "the port of " + entryPoint;
                };
        return switch (dial.cause()) {
            case BUSY ->
                    new Row(
                            member + " is too busy to admit this node",
                            Remedy.of("try again with `--wait 10m`"),
                            Remedy.of(
                                    "look on the member for failing joins from this host's public address,"
                                            + " which count against the same limit",
                                    "journalctl -u warren | grep 'join failed'"));
            case WRONG_SECRET ->
                    secretFile
                            ? SECRET_FILE_REFUSED
                            : new Row(
                                    "this node shares no secret with the agent that answered",
                                    Remedy.of(
                                            "compare `warren status` and `warren secret status` on both nodes"));
            case OTHER_NODE ->
                    new Row(
                            "another node answers at the issuer's address",
                            Remedy.of(
                                    "if the issuer was reinstalled or replaced, create a new invitation on a member,"
                                            + " and put it in any template that holds the old one",
                                    credential.inviteCommand()),
                            Remedy.of("if the issuer has another address, add `--via HOST`"));
            case CLOSED ->
                    new Row(
                            member + " closed the connection early",
                            CHECK_MEMBER,
                            Remedy.of(
                                    "if that address belongs to a worker, which only forwards joins, check there that "
                                            + (invited ? "the issuer" : "an admin")
                                            + " is alive",
                                    "warren peers"));
            case INVALID_REPLY ->
                    new Row(
                            "the server that answered does not behave like a member",
                            Remedy.of("check that " + port + " leads to the member's agent"),
                            Remedy.of(
                                    "if the member has another address or port, add `--via HOST:PORT`"));
            case STALLED ->
                    new Row(
                            member + " accepted the connection and then fell silent",
                            Remedy.of(
                                    "try again with `--wait 1m`, in case the member or the link is overloaded"),
                            CHECK_MEMBER);
            case AGENT_STOPPED ->
                    new Row("only the entry point's WebSocket listener answered", START_AGENT);
            case WEBSOCKET ->
                    new Row(
                            dial.isSilent() ? silence : "the connection to the entry point failed",
                            EntryDialing.joinRemedies(List.of(dial.error())));
            case NOT_DIALED ->
                    new Row(
                            "the invitation's issuer did not connect to this host",
                            Remedy.of(
                                    "on the issuer, see whether the invitation is still open, and which address it dials",
                                    "warren invite list"),
                            Remedy.of(
                                    "if the issuer dials this host, allow inbound connections to "
                                            + port
                                            + " in this host's firewall and security group"));
            case UNRESOLVED ->
                    new Row(
                            "this host cannot resolve the member's name",
                            Remedy.of("check the name's DNS record and this host's resolver"),
                            Remedy.of("give the member's IP address with `--via ADDRESS`"));
            case REFUSED ->
                    new Row(
                            "the connection to " + member + " was refused",
                            secretFile
                                    ? List.of(
                                            Remedy.of(
                                                    "run `warren init` or `warren join` on that host first, or wait for it with `--wait 30m`"),
                                            Remedy.of(
                                                    "if that host is a member, check that its agent runs, and open "
                                                            + port
                                                            + " to it"))
                                    : withDetours(
                                            Remedy.of(
                                                    START_AGENT.text()
                                                            + ", and open "
                                                            + port
                                                            + " if a firewall rejects it",
                                                    "systemctl start warren")));
            case NO_ANSWER ->
                    new Row(
                            silence,
                            withDetours(
                                    Remedy.of(
                                            "check that the member's host is running, and open "
                                                    + port
                                                    + " to it")));
            case NO_ROUTE ->
                    new Row(
                            "this host has no route to " + member,
                            withDetours(
                                    Remedy.of("check this host's network connection and routes")));
            case NO_COMMON_IP_VERSION ->
                    new Row(
                            "this host and " + member + " share no IP version",
                            Remedy.of(
                                    "create an invitation on a member that has both IPv4 and IPv6,"
                                            + " which can also relay between the two hosts",
                                    credential.inviteCommand()),
                            Remedy.of(
                                    "if "
                                            + member
                                            + " also has an address of this host's version, add `--via ADDRESS`"));
        };
    }

    /// Appends the other ways to a member that have not been tried.
    private List<Remedy> withDetours(Remedy... direct) {
        List<Remedy> remedies = new ArrayList<>(List.of(direct));
        if (dials.stream()
                .filter(it -> it.cause() != Cause.NO_COMMON_IP_VERSION)
                .allMatch(JoinCause::isPrivate)) {
            remedies.add(USE_PUBLIC_ADDRESS);
        }
        // A token or secret file works at any member, so this host's network is the likelier cause.
        if (credential.isInvitation() && dials.stream().anyMatch(JoinCause::isPrivate)) {
            remedies.add(
                    Remedy.of(
                            "if the member accepts no connections but this host does, create an invitation there that dials this host",
                            credential.inviteCommand() + " --dial THIS_HOST"));
        }
        if (dials.stream().noneMatch(it -> it.seed() instanceof JoinAddress.WebSocket)) {
            remedies.add(USE_WEBSOCKET);
        }
        remedies.add(
                Remedy.of(
                        "if this host can reach another admin, create an invitation there",
                        credential.inviteCommand()));
        return remedies;
    }

    private static boolean isPrivate(FailedDial dial) {
        IpAddress address = dial.address();
        return address != null && !PublicAddresses.isPublic(address);
    }
}
