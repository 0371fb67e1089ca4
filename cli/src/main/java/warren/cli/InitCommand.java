// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.InitRequest;
import warren.control.Membership;
import warren.control.api.Outcome;
import warren.control.api.Routes;
import warren.control.api.SecretInitRequest;

/// `warren init`: makes this node the first of a new cluster.
final class InitCommand {
    private static final Option NETWORK =
            Option.valued(
                    "--network",
                    "CIDR",
                    "overlay network range (default: 10.100.0.0/16, or another free range)");

    static final Subcommand COMMAND =
            new Subcommand(
                    "init",
                    "create a cluster with this node as its first member",
                    List.of(),
                    List.of(
                            Option.NAME,
                            NETWORK,
                            Option.ENDPOINT,
                            Option.SECRET_FILE,
                            Option.ALLOW_OVERLAP,
                            Option.IF_NEEDED,
                            Option.JSON),
                    InitCommand::run);

    private static final String ADD_NODES =
            "To add a node, pipe `warren invite` on this host into `warren join -` on the new one.";

    private static final String ADD_NODES_WITH_SECRET =
            """
            On the other hosts, run `warren join --secret-file FILE --via THIS_HOST`.
            When all have joined, run `warren secret rotate`, so that the file admits no more nodes.""";

    /// The agent cannot know this yet. Its status reports it once the old members have connected.
    private static final String REBUILT_HOST =
            "this is a new cluster, even if the secret was used before. If this host replaces a member"
                    + " of a running cluster, run `warren leave` here, and join that cluster with an invitation.";

    private InitCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        InitRequest request =
                new InitRequest(
                        arguments.value(Option.NAME),
                        arguments.value(NETWORK),
                        arguments.values(Option.ENDPOINT),
                        arguments.has(Option.ALLOW_OVERLAP));
        String secretFile = arguments.value(Option.SECRET_FILE);
        Outcome<Membership> outcome =
                secretFile != null
                        ? console.callFor(
                                Option.SECRET_FILE,
                                Routes.INIT_WITH_SECRET,
                                new SecretInitRequest(
                                        request, new TokenSource(console).readSecret(secretFile)))
                        : IfNeeded.call(
                                arguments, console, Routes.INIT, Routes.INIT_IF_NEEDED, request);
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else if (outcome.isUnchanged()) {
            console.out().println("This node is already a member.");
            MembershipText.print(outcome.get(), console.out());
        } else {
            MembershipText.print(outcome.get(), console.out());
            console.out().println();
            console.out().println(secretFile == null ? ADD_NODES : ADD_NODES_WITH_SECRET);
        }
        if (secretFile != null && !outcome.isUnchanged()) {
            console.errors().paragraph("note: ", REBUILT_HOST);
        }
        NodeWarnings.print(console);
        return Exit.DONE;
    }
}
