// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import warren.control.CancellationReport;
import warren.control.DeviceReport;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.Remedy;
import warren.control.Removal;
import warren.control.Routes;
import warren.control.SecretStatus;
import warren.control.text.UserText;

/// `warren evict`: permanently removes a node from the cluster, and rotates the secret.
final class EvictCommand {
    private static final int MAX_ANSWER = 4096;
    private static final Option YES = Option.flag("--yes", "skip the confirmation prompt");
    private static final Option FORCE =
            Option.flag("--force", "evict even if this node seems evicted or outdated");

    static final Subcommand COMMAND =
            new Subcommand(
                    "evict",
                    "remove a node permanently and rotate the cluster secret",
                    List.of("NODE"),
                    List.of(YES, FORCE, SecretProgress.TIMEOUT, Option.JSON),
                    EvictCommand::run);

    private EvictCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        int seconds = SecretProgress.seconds(arguments);
        boolean json = arguments.has(Option.JSON);
        String wanted = arguments.operand(0);
        // Fails for an unknown or ambiguous name, before the user is asked.
        NodeRef toConfirm =
                arguments.has(YES)
                        ? null
                        : console.agent().call(Routes.FIND_TO_EVICT, new NodeRequest(wanted));
        if (toConfirm != null && !console.isTerminal()) {
            console.printError("cannot confirm without a terminal; add --yes to evict " + wanted);
            return Exit.FAILED;
        }
        ForwarderWarnings.warnOfRemoval(wanted, console);
        if (toConfirm != null && !confirmed(toConfirm, console)) {
            console.printError("eviction cancelled");
            return Exit.FAILED;
        }
        // The eviction deletes what this node knows about the evicted node.
        Optional<DeviceReport> devices = console.ask(Routes.ALL_DEVICES);
        var route = arguments.has(FORCE) ? Routes.FORCE_EVICT : Routes.EVICT;
        NodeRef evicted =
                console.agent()
                        .call(route, new NodeRequest(toConfirm == null ? wanted : toConfirm.id()));
        SecretStatus status = new SecretProgress(console, json).await(seconds);
        CancellationReport cancelled = CancelledInvitations.byEviction(evicted, console);
        List<DeviceReport.Device> stranded =
                devices.map(DeviceReport::devices).orElse(List.of()).stream()
                        .filter(it -> it.gatewayId().equals(evicted.id()))
                        .toList();
        if (json) {
            console.out().println(new Removal(status, cancelled, stranded).jsonText());
        } else {
            console.out().println("evicted " + evicted.title());
            if (!status.waiting().isEmpty()) {
                String outlook =
                        arguments.has(FORCE) ? "" : "; they will be notified when they reconnect";
                console.out()
                        .println(
                                "not yet notified: "
                                        + SecretProgress.names(status.waiting())
                                        + outlook);
            }
        }
        if (arguments.has(FORCE)) {
            console.warn(
                    "if this node really was evicted, the cluster ignores this eviction, and `warren status` here stops reporting `evicted`",
                    Remedy.of("check the result on a node that you trust", "warren peers"));
        }
        warnOfDevices(
                stranded,
                devices.map(it -> it.outdated().contains(evicted)).orElse(true),
                evicted,
                console);
        CancelledInvitations.warnAfterEviction(cancelled, console);
        SecretLockouts.warnAfterRotation(console);
        warnOfForgotten(console);
        return Exit.DONE;
    }

    /// A device sends its DNS queries and its traffic to its gateway, and never learns of an
    /// eviction.
    ///
    /// @param unknown whether the evicted node's devices could not be listed
    private static void warnOfDevices(
            List<DeviceReport.Device> devices, boolean unknown, NodeRef evicted, Console console) {
        if (devices.isEmpty() && !unknown) {
            return;
        }
        List<String> names = devices.stream().map(DeviceReport.Device::name).distinct().toList();
        console.warn(
                unknown
                        ? "if " + evicted.name() + " was a gateway, its devices still trust it"
                        : "these devices still trust "
                                + evicted.name()
                                + ", which can answer their DNS queries and pose as any service: "
                                + String.join(", ", names),
                Remedy.of(
                        "delete the tunnel on each device, and add the device on another node",
                        "warren device add NAME"),
                Remedy.of(
                        "if the node was compromised, change the passwords that these devices have used through it"));
    }

    /// The evicted node may have added nodes that `warren peers` no longer shows.
    private static void warnOfForgotten(Console console) {
        List<NodeRef> forgotten = console.ask(Routes.FORGOTTEN_NODES).orElse(List.of());
        if (!forgotten.isEmpty()) {
            console.warn(
                    "these forgotten nodes can still return: "
                            + forgotten.stream()
                                    .map(NodeRef::title)
                                    .collect(Collectors.joining(", ")),
                    Remedy.of("evict any that you do not recognise"));
        }
    }

    private static boolean confirmed(NodeRef node, Console console) throws IOException {
        SecretLockouts.warnOfNext(console);
        console.err().print("Evict " + node.title() + " permanently? [y/N] ");
        console.err().flush();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int c = console.in().read();
                c >= 0 && c != '\n' && c != '\r';
                c = console.in().read()) {
            if (line.size() == MAX_ANSWER) {
                return false;
            }
            line.write(c);
        }
        String answer = UserText.value(UserText.decode(line.toByteArray()));
        return List.of("y", "yes").contains(answer.toLowerCase(Locale.ROOT));
    }
}
