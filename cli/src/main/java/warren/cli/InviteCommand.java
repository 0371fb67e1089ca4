// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import warren.control.DialRequest;
import warren.control.DialStatus;
import warren.control.InvitationStatus;
import warren.control.InviteRequest;
import warren.control.Message;
import warren.control.NewInvitation;
import warren.control.RevokeRequest;
import warren.control.Routes;
import warren.control.WorkerInviteRequest;
import warren.control.WorkerRights;

/// `warren invite`, `invite list` and `invite revoke`.
final class InviteCommand {
    private static final Option TTL =
            Option.valued(
                    "--ttl", "DURATION", "time until it expires, such as 15m or 7d (default: 1h)");
    private static final Option USES =
            Option.valued("--uses", "N", "number of nodes it admits (default: 1)");

    private static final Option DIAL =
            Option.valued(
                    "--dial",
                    "HOST[:PORT]",
                    "connect to the new node, if it cannot reach this node");

    private static final Option WORKER =
            Option.flag("--worker", "admit a worker, which cannot administer the cluster");
    private static final Option NETWORK =
            Option.repeatable(
                    "--network",
                    "NAME",
                    "a network that the worker may use; repeatable (default: warren)");
    private static final Option NAMES =
            Option.valued(
                    "--names",
                    "NAME,...",
                    "the container names that the worker may use (default: none)");
    private static final Option SHARE =
            Option.flag("--share", "let the labels of the worker's containers configure proxies");
    private static final Option DEVICES =
            Option.valued("--devices", "SUFFIX", "let the worker add devices, named NAME.SUFFIX");
    private static final List<Option> RIGHTS = List.of(NETWORK, NAMES, SHARE, DEVICES);

    static final Subcommand COMMAND =
            new Subcommand(
                    "invite",
                    "print an invitation for a new node, or list or revoke invitations",
                    List.of("[list|revoke]", "[ID]"),
                    List.of(WORKER, NETWORK, NAMES, SHARE, DEVICES, TTL, USES, DIAL, Option.JSON),
                    InviteCommand::run);

    private InviteCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        String action = arguments.optionalOperand(0);
        if (action != null && (arguments.has(TTL) || arguments.has(USES) || arguments.has(DIAL))) {
            throw new UsageException("--ttl, --uses and --dial apply only to a new invitation");
        }
        if (!arguments.has(WORKER) && RIGHTS.stream().anyMatch(arguments::has)) {
            throw new UsageException("--network, --names, --share and --devices need --worker");
        }
        if (action != null && arguments.has(WORKER)) {
            throw new UsageException(
                    "--worker takes no operand; separate names with commas and no spaces");
        }
        switch (action) {
            case null -> create(arguments, console);
            case "list", "ls" -> list(arguments, console);
            case "revoke", "rm" -> revoke(arguments, console);
            default -> throw new UsageException("expected list or revoke");
        }
        return Exit.DONE;
    }

    /// Standard output gets only the invitation, so that it can be piped.
    private static void create(Arguments arguments, Console console)
            throws IOException, UsageException {
        Duration ttl = arguments.duration(TTL, InviteRequest.DEFAULT_TTL, InviteRequest.MAX_TTL);
        int uses = arguments.number(USES, 1, 1, InviteRequest.MAX_USES);
        String dial = arguments.value(DIAL);
        if (dial != null && uses > 1) {
            throw new UsageException("--dial admits one node, so omit --uses");
        }
        PrintStream out = console.secretOut();
        ForwarderWarnings.warnOfFailedListener(console);
        NewInvitation created = request(arguments, ttl.toSeconds(), uses, console);
        if (arguments.has(Option.JSON)) {
            out.println(created.jsonText());
            return;
        }
        created.warnings().forEach(warning -> console.errors().paragraph("note: ", warning));

        WorkerRights rights = created.worker();
        String role = rights == null ? "admin" : "worker";
        console.err()
                .printf(
                        "Invitation %s admits %s until %s.%n",
                        created.id(),
                        uses == 1 ? "one " + role : uses + " " + role + "s",
                        created.expires());
        console.err()
                .println(
                        rights == null
                                ? "An admin controls the whole cluster. For a public server, use --worker."
                                : "Limits: " + rights.describe());
        out.println(created.invitation());
    }

    private static NewInvitation request(Arguments arguments, long ttl, int uses, Console console)
            throws IOException {
        String dial = arguments.value(DIAL);
        if (arguments.has(WORKER)) {
            var rights =
                    new WorkerRights(
                            split(arguments.values(NETWORK)),
                            split(Stream.ofNullable(arguments.value(NAMES)).toList()),
                            arguments.has(SHARE),
                            arguments.value(DEVICES));
            return console.agent()
                    .call(
                            Routes.CREATE_WORKER_INVITATION,
                            new WorkerInviteRequest(rights, ttl, uses, dial));
        }
        return dial == null
                ? console.agent().call(Routes.CREATE_INVITATION, new InviteRequest(ttl, uses))
                : console.agent().call(Routes.CREATE_DIALED_INVITATION, new DialRequest(dial, ttl));
    }

    private static List<String> split(List<String> values) {
        return values.stream()
                .flatMap(it -> Stream.of(it.split(",", -1)))
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .toList();
    }

    private static void list(Arguments arguments, Console console)
            throws IOException, UsageException {
        if (arguments.optionalOperand(1) != null) {
            throw new UsageException("list takes no ID");
        }
        List<InvitationStatus> invitations = console.agent().call(Routes.INVITATIONS);
        if (arguments.has(Option.JSON)) {
            console.out().println(Message.jsonText(invitations));
            return;
        }
        Table table = new Table("ID", "STATE", "USED", "EXPIRES", "ROLE");
        for (InvitationStatus each : invitations) {
            table.add(
                    each.id(),
                    each.state(),
                    each.usedBy().size() + "/" + each.uses(),
                    each.expires(),
                    each.worker() ? "worker" : "admin");
        }
        table.print(console.out());

        for (DialStatus dial : console.ask(Routes.INVITATION_DIALS).orElse(List.of())) {
            String error = dial.error() == null ? "" : ": " + dial.error();
            console.out().println(dial.id() + " is dialing " + dial.dial() + error);
        }
    }

    private static void revoke(Arguments arguments, Console console)
            throws IOException, UsageException {
        String id = arguments.requiredOperand(1, "ID");
        InvitationStatus revoked =
                console.agent().call(Routes.REVOKE_INVITATION, new RevokeRequest(id));
        if (arguments.has(Option.JSON)) {
            console.out().println(revoked.jsonText());
        } else if (!revoked.usedBy().isEmpty()) {
            console.warn(
                    "nodes that already used it keep their access: "
                            + String.join(", ", revoked.usedBy())
                            + "; if one should not have joined, run `warren evict ID`");
        }
    }
}
