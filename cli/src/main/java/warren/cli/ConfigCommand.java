// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import warren.agent.base.config.AgentConfig;
import warren.agent.machine.configcheck.ConfigCheck;
import warren.control.AgentClient;
import warren.control.RefusedException;
import warren.control.ReportText;
import warren.control.Routes;
import warren.control.SettingsReport;

/// `warren config check` and `warren config show`.
final class ConfigCommand {
    static final Subcommand COMMAND =
            new Subcommand(
                    "config",
                    "check a settings file, or show the settings in effect",
                    List.of("check|show", "[FILE]"),
                    List.of(Option.JSON),
                    ConfigCommand::run);

    private ConfigCommand() {}

    private static int run(Arguments arguments, Console console)
            throws IOException, UsageException {
        String named = arguments.optionalOperand(1);
        Path standard = Objects.requireNonNullElse(console.config(), AgentConfig.FILE);
        boolean json = arguments.has(Option.JSON);
        return switch (arguments.operand(0)) {
            case "check" ->
                    check(named == null ? standard : path(named), named != null, json, console);
            case "show" -> {
                if (named != null) {
                    throw new UsageException("show takes no FILE");
                }
                yield show(standard, json, console);
            }
            default -> throw new UsageException("expected check or show");
        };
    }

    private static Path path(String name) throws UsageException {
        try {
            return Path.of(name.equals("-") ? "/dev/stdin" : name);
        } catch (InvalidPathException _) {
            throw new UsageException("FILE is not a valid path");
        }
    }

    private static int check(Path file, boolean required, boolean json, Console console) {
        SettingsReport found = ConfigCheck.read(file, required).report();
        int count = found.problems().size();
        if (json) {
            console.out().println(found.jsonText());
        } else if (count > 0) {
            ExplanationText.printProblems(found.diagnoses(), console.report());
        } else {
            String verdict =
                    Files.exists(file) ? " is valid" : " does not exist, so the defaults apply";
            console.out().println(found.file() + verdict);
        }
        if (count > 0) {
            console.printError("found " + count + (count == 1 ? " problem" : " problems"));
        }
        return count == 0 ? Exit.DONE : Exit.FAILED;
    }

    private static int show(Path file, boolean json, Console console) throws IOException {
        try {
            print(
                    "These are the settings of the running agent.",
                    console.agent().call(Routes.CONFIG),
                    json,
                    console);
            return Exit.DONE;
        } catch (RefusedException e) {
            if (!AgentClient.isAgentDown(e)) {
                throw e;
            }
        }
        ConfigCheck check = ConfigCheck.read(file, false);
        print(
                "The agent is not running, so these settings come from " + file + ".",
                check.report(),
                json,
                console);
        if (!check.canStart()) {
            console.printError("the file has errors, so these settings are incomplete");
        }
        return check.canStart() ? Exit.DONE : Exit.FAILED;
    }

    private static void print(String origin, SettingsReport found, boolean json, Console console) {
        if (json) {
            console.out().println(found.jsonText());
            return;
        }
        ReportText report = console.report();
        report.paragraph("", origin);
        ExplanationText.printProblems(found.diagnoses(), report);
        report.out().println();
        Table table = new Table("SETTING", "SOURCE", "VALUE");
        for (SettingsReport.Value each : found.settings()) {
            String next =
                    each.afterRestart() == null
                            ? ""
                            : " (after a restart: " + each.afterRestart() + ")";
            table.add(
                    each.name(),
                    each.source().name().toLowerCase(Locale.ROOT),
                    each.value() + next);
        }
        table.print(report);
    }
}
