// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import warren.control.NetworkRule;
import warren.control.PromoteRequest;
import warren.control.Promotion;
import warren.control.Routes;

/// `warren promote`: moves names to a container that keeps data.
final class PromoteCommand {
    private static final Option PROJECT =
            Option.valued(
                    "--project",
                    "NAME",
                    "Compose project whose clients it takes, if others use the name");

    private static final Option ALL_CLIENTS =
            Option.flag("--all-clients", "also take the clients outside that project");

    static final Subcommand COMMAND =
            new Subcommand(
                    "promote",
                    "move a database's names to its container on this node",
                    List.of("CONTAINER"),
                    List.of(PROJECT, ALL_CLIENTS, Option.JSON),
                    PromoteCommand::run);

    private PromoteCommand() {}

    private static int run(Arguments arguments, Console console) throws IOException {
        Promotion result =
                console.agent()
                        .call(
                                Routes.PROMOTE,
                                new PromoteRequest(
                                        arguments.operand(0),
                                        arguments.value(PROJECT),
                                        arguments.has(ALL_CLIENTS)));
        if (!result.running()) {
            console.warn(
                    result.container()
                            + " is stopped, so its names lead nowhere until you start it");
        }
        if (!result.projectOnly().isEmpty()) {
            console.warn(
                    "only the clients of its Compose project reach %s as %s; `--all-clients` moves the others too"
                            .formatted(
                                    result.container(), String.join(", ", result.projectOnly())));
        }
        if (!result.olderNodes().isEmpty()) {
            console.warn(
                    "version 0.3.0 cannot withhold a name, so clients on that version also reach the container on %s until you stop it"
                            .formatted(String.join(", ", result.olderNodes())));
        }
        String project = arguments.value(PROJECT);
        if (project != null) {
            warnOfProjectRules(result, project.toLowerCase(Locale.ROOT), console);
        }
        console.out().println(arguments.has(Option.JSON) ? result.jsonText() : text(result));
        return Exit.DONE;
    }

    /// A rule for `db.shop` does not follow the name to a container outside that project.
    private static void warnOfProjectRules(Promotion result, String project, Console console)
            throws IOException {
        List<NetworkRule> rules = console.agent().call(Routes.ACCESS);
        String own = result.container();
        for (NetworkRule rule : rules) {
            if (result.names().stream().anyMatch(it -> rule.name().equals(it + "." + project))
                    && rules.stream()
                            .noneMatch(
                                    it ->
                                            it.network().equals(rule.network())
                                                    && it.name().equalsIgnoreCase(own))) {
                console.warn(
                        "the rule `%s` for %s applies only to that Compose service. Unless %s belongs to it, run `warren access set %3$s RULE --network %4$s`, and name each client with its project, as in web.%5$s"
                                .formatted(
                                        rule.allow(), rule.name(), own, rule.network(), project));
            }
        }
    }

    private static String text(Promotion result) {
        String holds =
                "%s %s %s."
                        .formatted(
                                result.container(),
                                result.changed() ? "now holds" : "already holds",
                                String.join(", ", result.names()));
        return result.formerNodes().isEmpty()
                ? holds
                : holds
                        + "\nThe former holder on %s is withheld once its node hears of this. Clients that are cut off together with that node still reach it."
                                .formatted(String.join(", ", result.formerNodes()));
    }
}
