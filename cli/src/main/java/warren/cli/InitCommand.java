// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.InitRequest;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.Routes;
import warren.control.SecretInitRequest;
import warren.control.text.UserText;

/// `warren init`: makes this node the first of a new cluster.
final class InitCommand {
    private static final Option NETWORK =
            Option.valued(
                    "--network",
                    "CIDR",
                    "overlay network range (default: 10.100.0.0/16, or another free range)");

    private static final Option ROTATE_AFTER =
            Option.valued(
                    "--rotate-after",
                    "DURATION",
                    "how long the secret file admits nodes, or never to keep its secret (default: 1h)");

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
                            ROTATE_AFTER,
                            Option.ALLOW_OVERLAP,
                            Option.IF_NEEDED,
                            Option.JSON),
                    InitCommand::run);

    private static final String ADD_NODES =
            "To add a node, pipe `warren invite` on this host into `warren join -` on the new one.";

    private static final String ADD_NODES_WITH_SECRET =
            "On the other hosts, run `warren join --secret-file FILE --via THIS_HOST`.";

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
        if (secretFile == null && arguments.has(ROTATE_AFTER)) {
            throw new UsageException("--rotate-after needs --secret-file");
        }
        Duration lifetime = lifetime(arguments);
        Outcome<Membership> outcome =
                secretFile != null
                        ? console.agent()
                                .call(
                                        Routes.INIT_WITH_EXPIRING_SECRET,
                                        new SecretInitRequest(
                                                request,
                                                new TokenSource(console).readSecret(secretFile),
                                                lifetime != null && arguments.has(ROTATE_AFTER)
                                                        ? lifetime.toSeconds()
                                                        : null,
                                                lifetime == null))
                        : IfNeeded.call(
                                arguments, console, Routes.INIT, Routes.INIT_IF_NEEDED, request);
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else if (!outcome.changed()) {
            console.out().println("This node is already a member.");
            MembershipText.print(outcome.get(), console.out());
        } else {
            MembershipText.print(outcome.get(), console.out());
            console.out().println();
            console.out().println(secretFile == null ? ADD_NODES : ADD_NODES_WITH_SECRET);
        }
        if (secretFile != null && outcome.changed()) {
            console.errors().paragraph("note: ", announcement(lifetime));
            console.errors().paragraph("note: ", REBUILT_HOST);
        }
        NodeWarnings.print(console);
        return Exit.DONE;
    }

    /// Null for `never`.
    private static @Nullable Duration lifetime(Arguments arguments) throws UsageException {
        String text = arguments.value(ROTATE_AFTER);
        return text != null && UserText.keyword(text).equals("never")
                ? null
                : arguments.duration(
                        ROTATE_AFTER,
                        SecretInitRequest.DEFAULT_LIFETIME,
                        SecretInitRequest.MAX_LIFETIME);
    }

    private static String announcement(@Nullable Duration lifetime) {
        return lifetime == null
                ? "anyone who reads the secret file can join, until you run `warren secret rotate`."
                : "the secret file admits nodes for "
                        + Quantity.age(lifetime.toSeconds())
                        + ". The cluster then rotates its secret, and further hosts need an invitation from `warren invite`.";
    }
}
