// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import warren.control.AccessChange;
import warren.control.AccessRequest;
import warren.control.Diagnosis;
import warren.control.Message;
import warren.control.NetworkRule;
import warren.control.NodeRef;
import warren.control.Outcome;
import warren.control.Routes;
import warren.control.text.NameList;

/// `warren access set`, `list` and `remove`. [SuggestCommand] has the fourth action.
final class AccessCommand {
    private static final int NODES_SHOWN = 20;

    static final Subcommand COMMAND =
            new Subcommand(
                    "access",
                    "choose who may connect to a name, on all nodes",
                    List.of("set|list|remove|suggest", "[NAME]", "[RULE]"),
                    List.of(Option.NETWORK, SuggestCommand.FOR, Option.IF_NEEDED, Option.JSON),
                    AccessCommand::run);

    private AccessCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        return switch (arguments.operand(0)) {
            case "set" -> set(arguments, console);
            case "list", "ls" -> list(arguments, console);
            case "remove", "rm" -> remove(arguments, console);
            case "suggest" -> SuggestCommand.run(arguments, console);
            default -> throw new UsageException("expected set, list, remove or suggest");
        };
    }

    private static int set(Arguments arguments, Console console)
            throws IOException, UsageException {
        arguments.requireOnly(3, Option.NETWORK, Option.IF_NEEDED, Option.JSON);
        var request =
                new AccessRequest(
                        arguments.requiredOperand(1, "NAME"),
                        arguments.requiredOperand(2, "RULE"),
                        arguments.value(Option.NETWORK));
        return report(console.agent().call(Routes.SET_ACCESS, request), arguments, console);
    }

    private static int remove(Arguments arguments, Console console)
            throws IOException, UsageException {
        arguments.requireOnly(2, Option.NETWORK, Option.IF_NEEDED, Option.JSON);
        var request =
                new AccessRequest(
                        arguments.requiredOperand(1, "NAME"),
                        null,
                        arguments.value(Option.NETWORK));
        return report(
                IfNeeded.call(
                        arguments,
                        console,
                        Routes.REMOVE_ACCESS,
                        Routes.REMOVE_ACCESS_IF_NEEDED,
                        request),
                arguments,
                console);
    }

    private static int report(Outcome<AccessChange> outcome, Arguments arguments, Console console) {
        AccessChange change = outcome.result();
        if (arguments.has(Option.JSON)) {
            console.out().println(outcome.jsonText());
        } else {
            console.report()
                    .paragraph(
                            "",
                            change == null ? "There is no such rule." : describe(change.rule()));
            console.printWarnings(change == null ? List.of() : change.warnings());
        }
        if (change == null || change.unconfirmed().isEmpty()) {
            return Exit.DONE;
        }
        List<String> nodes = change.unconfirmed().stream().map(NodeRef::name).toList();
        console.printError(
                Diagnosis.of(
                                "the change is saved, but these nodes have not confirmed it: "
                                        + NameList.of(nodes, NODES_SHOWN))
                        .because(
                                "until a node receives the change, its containers keep their previous rules")
                        .fix(
                                "find out why, and the node then catches up automatically",
                                "warren status")
                        .refusal());
        return Exit.FAILED;
    }

    private static String describe(NetworkRule rule) {
        String subject = rule.name().equals("*") ? "everything without another rule" : rule.name();
        return rule.allow() == null
                ? "Network %s no longer has a rule for %s.".formatted(rule.network(), rule.name())
                : "On network %s, %s now admits: %s"
                        .formatted(rule.network(), subject, rule.allow());
    }

    private static int list(Arguments arguments, Console console)
            throws IOException, UsageException {
        arguments.requireOnly(1, Option.NETWORK, Option.JSON);
        String network = arguments.value(Option.NETWORK);
        List<NetworkRule> rules =
                console.agent().call(Routes.ACCESS).stream()
                        .filter(it -> network == null || it.network().equalsIgnoreCase(network))
                        .toList();
        if (arguments.has(Option.JSON)) {
            console.out().println(Message.jsonText(rules));
            return Exit.DONE;
        }
        Table table = new Table("NETWORK", "NAME", ">MATCHES", "ALLOW");
        for (NetworkRule rule : rules) {
            table.add(
                    rule.network(),
                    rule.name(),
                    Objects.toString(rule.matches(), "-"),
                    Objects.toString(rule.allow(), "-"));
        }
        table.print(console.report());
        return Exit.DONE;
    }
}
