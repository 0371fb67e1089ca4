// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import warren.control.InitRequest;
import warren.control.Membership;
import warren.control.api.Outcome;
import warren.control.api.Routes;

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
                            Option.ALLOW_OVERLAP,
                            Option.IF_NEEDED,
                            Option.JSON),
                    InitCommand::run);

    private InitCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        InitRequest request =
                new InitRequest(
                        arguments.value(Option.NAME),
                        arguments.value(NETWORK),
                        arguments.values(Option.ENDPOINT),
                        arguments.has(Option.ALLOW_OVERLAP));
        Outcome<Membership> outcome =
                IfNeeded.call(arguments, console, Routes.INIT, Routes.INIT_IF_NEEDED, request);
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else if (outcome.isUnchanged()) {
            console.out().println("This node is already a member.");
            MembershipText.print(outcome.get(), console.out());
        } else {
            MembershipText.print(outcome.get(), console.out());
            console.out().println();
            console.out()
                    .println(
                            "To add a node, pipe `warren invite` on this host into `warren join -` on the new one.");
        }
        NodeWarnings.print(console);
        return Exit.DONE;
    }
}
