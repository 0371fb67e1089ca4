// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.Routes;
import warren.control.Status;
import warren.control.WorkerRights;

/// `warren join -`: joins the cluster that a token names. The token is a secret, so it is read from
/// stdin or a file: every user of the machine can read arguments.
final class JoinCommand {
    private static final Option VIA =
            Option.valued(
                    "--via",
                    "HOST[:PORT]|URL",
                    "try this address of the member first; a URL starts with wss://");
    private static final Option WAIT =
            Option.valued(
                    "--wait",
                    "DURATION",
                    "keep trying this long, such as 10m, if no member answers");

    private static final Option EPHEMERAL =
            Option.flag("--ephemeral", "let the cluster forget this node if it stays unreachable");

    private static final Option FORGET_AFTER =
            Option.valued(
                    "--forget-after",
                    "DURATION",
                    "how long an ephemeral node may be unreachable (default: 10m)");

    static final Subcommand COMMAND =
            new Subcommand(
                    "join",
                    "join a cluster with an invitation or token, read from stdin (-) or a file",
                    List.of("[-|FILE]"),
                    List.of(
                            Option.NAME,
                            Option.ENDPOINT,
                            Option.SECRET_FILE,
                            VIA,
                            WAIT,
                            EPHEMERAL,
                            FORGET_AFTER,
                            Option.ALLOW_OVERLAP,
                            Option.IF_NEEDED,
                            Option.JSON),
                    JoinCommand::run);

    private JoinCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        Duration wait = arguments.duration(WAIT, Duration.ZERO, InviteRequest.MAX_TTL);
        Duration forgetAfter = forgetAfter(arguments);
        String source = arguments.optionalOperand(0);
        if (source != null && TokenSource.looksLikeToken(source)) {
            console.printError(
                    "do not pass the token as an argument, where other users can read it;"
                            + " pipe it into: warren join -");
            return Exit.USAGE;
        }
        String token = credential(arguments, new TokenSource(console));
        JoinRequest request =
                new JoinRequest(
                        token,
                        arguments.value(Option.NAME),
                        arguments.values(Option.ENDPOINT),
                        arguments.has(Option.ALLOW_OVERLAP),
                        arguments.value(VIA),
                        forgetAfter == null ? null : (Long) forgetAfter.toSeconds());
        PendingRestart.report(console);
        Outcome<Membership> outcome;
        try (Interruption _ =
                new Interruption(() -> console.printError(interrupted(console, wait)))) {
            outcome = JoinRetry.run(() -> attempt(request, arguments, console), wait, console);
        }
        Membership membership = outcome.get();
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else {
            if (membership.alreadyMember()) {
                console.out()
                        .println(
                                source == null
                                        ? "This node is already a member."
                                        : "This node is already a member, so no invitation was used up.");
            }
            MembershipText.print(membership, console.out());
            if (membership.alreadyMember() && membership.worker() != null) {
                console.errors()
                        .paragraph(
                                "note: ",
                                "a worker keeps its limits, whatever this invitation grants; to change them, "
                                        + WorkerRights.howToChange("this node", "other limits"));
            }
            if (forgetAfter != null) {
                console.out()
                        .println(
                                "This node is ephemeral: the cluster forgets it after "
                                        + Quantity.age(forgetAfter.toSeconds())
                                        + " without contact (30 s at the least).");
            }
        }
        if (source == null && !membership.alreadyMember()) {
            console.errors()
                    .paragraph(
                            "note: ",
                            "anyone who reads the secret file can join until the secret is rotated; `warren secret status` shows whether that is scheduled");
        }
        if (membership.alreadyMember()) {
            NodeWarnings.printConnections(console, arguments.has(Option.JSON));
        } else {
            NodeWarnings.print(console);
        }
        return Exit.DONE;
    }

    private static String credential(Arguments arguments, TokenSource reader)
            throws IOException, UsageException {
        String source = arguments.optionalOperand(0);
        String secretFile = arguments.value(Option.SECRET_FILE);
        if (secretFile == null) {
            if (source == null) {
                throw new UsageException("missing -|FILE");
            }
            return reader.read(source);
        }
        if (source != null) {
            throw new UsageException("give either -|FILE or --secret-file, not both");
        }
        if (!arguments.has(VIA)) {
            throw new UsageException("--secret-file needs --via with the address of a member");
        }
        return reader.readSecret(secretFile);
    }

    /// Null for a permanent node.
    private static @Nullable Duration forgetAfter(Arguments arguments) throws UsageException {
        if (arguments.has(EPHEMERAL)) {
            return arguments.duration(
                    FORGET_AFTER, JoinRequest.DEFAULT_TIMEOUT, JoinRequest.MAX_TIMEOUT);
        }
        if (arguments.has(FORGET_AFTER)) {
            throw new UsageException("--forget-after needs --ephemeral");
        }
        return null;
    }

    /// Version 0.3.0 ignores `forgetAfterSeconds` on the plain route, so the options select a
    /// route.
    private static Outcome<Membership> attempt(
            JoinRequest request, Arguments arguments, Console console) throws IOException {
        if (arguments.has(Option.SECRET_FILE)) {
            return console.agent().call(Routes.JOIN_WITH_SECRET, request);
        }
        if (arguments.has(Option.IF_NEEDED)) {
            return console.agent().call(Routes.JOIN_IF_NEEDED, request);
        }
        boolean isEphemeral = request.forgetAfterSeconds() != null;
        return console.agent().call(isEphemeral ? Routes.JOIN_EPHEMERAL : Routes.JOIN, request);
    }

    /// What to tell the user after Ctrl-C. The agent continues the join without the command.
    private static String interrupted(Console console, Duration wait) {
        Status status = console.ask(Routes.STATUS).orElse(null);
        if (status != null && status.state() == Status.State.JOINED) {
            return "interrupted, but this node has joined cluster "
                    + status.cluster()
                    + "; run `warren leave` to undo that";
        }
        return "interrupted, but the agent "
                + (wait.isZero() ? "is still" : "may still be")
                + " joining; run `warren status` for the result,"
                + " and `warren leave` to undo the join";
    }
}
