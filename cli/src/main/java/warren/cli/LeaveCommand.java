// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.control.CancellationReport;
import warren.control.ContainerStatus;
import warren.control.DeviceStatus;
import warren.control.InvitationStatus;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.Outcome;
import warren.control.Remedy;
import warren.control.Removal;
import warren.control.Routes;
import warren.control.WaitingJoins;

/// `warren leave`: ends this machine's membership. It can join again, as a new node.
final class LeaveCommand {
    private static final Option FORCE =
            Option.flag("--force", "leave even with attached containers or damaged state");

    static final Subcommand COMMAND =
            new Subcommand(
                    "leave",
                    "leave the cluster and remove this node's tunnel, rules and keys",
                    List.of(),
                    List.of(FORCE, Option.IF_NEEDED, Option.JSON),
                    LeaveCommand::run);

    private LeaveCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        // Cancel first, even if the agent then refuses: a later attempt would undo the leave.
        boolean endedJoin = WaitingJoins.nextTo(console.socket()).cancelAll();
        if (endedJoin) {
            console.errors()
                    .paragraph(
                            "note: ", "cancelled a `warren join --wait` that was still retrying");
        }

        boolean force = arguments.has(FORCE);
        String cutOff =
                (force
                                ? console.agent().call(Routes.STATUS).containers().stream()
                                : Stream.<ContainerStatus>empty())
                        .map(ContainerStatus::name)
                        .distinct()
                        .collect(Collectors.joining(", "));
        String devices = force ? deviceNames(console) : "";
        ForwarderWarnings.warnOfRemoval(null, console);
        List<InvitationStatus> open = CancelledInvitations.open(console);
        var request = new LeaveRequest(force);
        Outcome<Membership> outcome;
        if (endedJoin) { // succeeds also if the join had not yet made this machine a node
            outcome = Outcome.changed(console.agent().call(Routes.LEAVE_IF_NEEDED, request).get());
        } else if (arguments.has(Option.IF_NEEDED)) {
            outcome = console.agent().call(Routes.LEAVE_IF_NEEDED, request);
        } else {
            outcome = console.agent().call(Routes.LEAVE, request);
        }
        Membership left = outcome.get();
        CancellationReport cancelled = CancelledInvitations.byLeave(left, open);
        if (arguments.has(Option.JSON)) {
            console.out().println(new Removal(outcome, cancelled, List.of()).jsonText());
        } else if (!outcome.changed()) {
            console.out().println("This machine is not a node.");
        } else {
            if (!cutOff.isEmpty()) {
                console.out().println("detached containers: " + cutOff);
            }
            if (!devices.isEmpty()) {
                console.out().println("deleted devices: " + devices);
            }
        }
        CancelledInvitations.warnAfterLeave(cancelled, console);
        if (left.peersUnreached()) {
            console.warn(
                    "this node left, but reached no peer",
                    Remedy.of(
                            "unless this node was evicted, the others will list it as dead, so run this on one of them",
                            "warren forget " + left.id()));
        }
        return Exit.DONE;
    }

    private static String deviceNames(Console console) {
        return console.ask(Routes.DEVICES).orElse(List.of()).stream()
                .map(DeviceStatus::name)
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
