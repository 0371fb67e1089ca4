// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import warren.control.DialRequest;
import warren.control.DialStatus;
import warren.control.InvitationStatus;
import warren.control.InviteRequest;
import warren.control.Message;
import warren.control.NewInvitation;
import warren.control.RevokeRequest;
import warren.control.Routes;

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

    static final Subcommand COMMAND =
            new Subcommand(
                    "invite",
                    "print an invitation for a new node, or list or revoke invitations",
                    List.of("[list|revoke]", "[ID]"),
                    List.of(TTL, USES, DIAL, Option.JSON),
                    InviteCommand::run);

    private InviteCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        String action = arguments.optionalOperand(0);
        if (action != null && (arguments.has(TTL) || arguments.has(USES) || arguments.has(DIAL))) {
            throw new UsageException("--ttl, --uses and --dial apply only to a new invitation");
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
        NewInvitation created =
                dial == null
                        ? console.agent()
                                .call(
                                        Routes.CREATE_INVITATION,
                                        new InviteRequest(ttl.toSeconds(), uses))
                        : console.agent()
                                .call(
                                        Routes.CREATE_DIALED_INVITATION,
                                        new DialRequest(dial, ttl.toSeconds()));
        if (arguments.has(Option.JSON)) {
            out.println(created.jsonText());
            return;
        }
        created.warnings().forEach(warning -> console.errors().paragraph("note: ", warning));

        console.err()
                .printf(
                        "Invitation %s admits %s until %s.%n",
                        created.id(), uses == 1 ? "one node" : uses + " nodes", created.expires());
        out.println(created.invitation());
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
        Table table = new Table("ID", "STATE", "USED", "EXPIRES");
        for (InvitationStatus each : invitations) {
            table.add(
                    each.id(),
                    each.state(),
                    each.usedBy().size() + "/" + each.uses(),
                    each.expires());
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
