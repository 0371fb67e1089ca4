// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.BuildInfo;
import warren.control.RefusedException;
import warren.control.ReportText;

/// The command table, with the shared lookup, error handling and exit codes.
///
/// The command line is parsed by hand: a library took three times as long as everything else that
/// `warren status` does.
final class Commands {
    /// The environment variable that makes failures print their stack trace, for developers of
    /// Warren.
    private static final String DEBUG = "WARREN_DEBUG";

    /// The commands for one task, as `warren help` lists them.
    private record Group(String title, List<Subcommand> commands) {
        Group(String title, Subcommand... commands) {
            this(title, List.of(commands));
        }
    }

    private static final List<Group> GROUPS =
            List.of(
                    new Group(
                            "Create or join a cluster",
                            InitCommand.COMMAND,
                            JoinCommand.COMMAND,
                            InviteCommand.COMMAND,
                            TokenCommand.COMMAND),
                    new Group(
                            "Inspect the cluster",
                            StatusCommand.COMMAND,
                            PeersCommand.COMMAND,
                            ContainersCommand.COMMAND,
                            ConnectionsCommand.COMMAND,
                            EventsCommand.COMMAND,
                            AddressesCommand.COMMAND,
                            WebCommand.COMMAND),
                    new Group(
                            "Find a fault",
                            WhyCommand.COMMAND,
                            PingCommand.COMMAND,
                            DoctorCommand.COMMAND,
                            BugReportCommand.COMMAND),
                    new Group(
                            "Connect containers and devices",
                            DockerCommand.COMMAND,
                            NetworkCommand.COMMAND,
                            AccessCommand.COMMAND,
                            CniCommand.COMMAND,
                            PromoteCommand.COMMAND,
                            AttachCommand.COMMAND,
                            DetachCommand.COMMAND,
                            DeviceCommand.COMMAND,
                            ExposeCommand.COMMAND),
                    new Group(
                            "Configure this node",
                            ConfigCommand.COMMAND,
                            EndpointCommand.COMMAND,
                            TrustCommand.COMMAND),
                    new Group(
                            "Rotate keys and remove nodes",
                            KeyCommand.COMMAND,
                            SecretCommand.COMMAND,
                            EvictCommand.COMMAND,
                            ForgetCommand.COMMAND,
                            LeaveCommand.COMMAND,
                            AgentCommand.TEARDOWN),
                    new Group("Try Warren", DemoCommand.COMMAND),
                    new Group(
                            "Internal commands, which Warren's services run",
                            AgentCommand.COMMAND,
                            WireguardCommand.COMMAND,
                            RelayCommand.COMMAND,
                            WebSocketCommand.COMMAND));

    static final List<Subcommand> COMMANDS =
            GROUPS.stream().flatMap(group -> group.commands.stream()).toList();

    private Commands() {}

    /// Parses and runs one command line. Usage errors and agent failures do not throw.
    static int run(Console console, String... arguments) {
        String first = arguments.length == 0 ? "help" : arguments[0];
        List<String> rest =
                Arrays.asList(arguments).subList(Math.min(1, arguments.length), arguments.length);
        return switch (first) {
            case "help", "--help", "-h" -> help(console, rest);
            case "version", "--version", "-V" -> version(console);
            default -> {
                Subcommand subcommand = find(first);
                yield subcommand == null ? unknown(console) : run(console, subcommand, rest);
            }
        };
    }

    private static int run(Console console, Subcommand subcommand, List<String> arguments) {
        if (asksForHelp(arguments)) {
            subcommand.printHelp(console.out());
            return Exit.DONE;
        }
        // The first call of a record's `equals` would slow every command down.
        if (subcommand.name().equals(WireguardCommand.COMMAND.name())) {
            return WireguardCommand.run(console, arguments);
        }
        try {
            return subcommand.action().run(Arguments.parse(subcommand, arguments), console);
        } catch (UsageException e) {
            console.printError(e.getMessage() + "; usage: " + subcommand.synopsis());
            return Exit.USAGE;
        } catch (RefusedException e) {
            return failure(console, StartupFailure.explain(e, console.config()));
        } catch (IOException | RuntimeException e) {
            return failure(console, e);
        }
    }

    private static boolean asksForHelp(List<String> arguments) {
        int end = arguments.indexOf("--");
        List<String> options = end < 0 ? arguments : arguments.subList(0, end);
        return options.contains("--help") || options.contains("-h");
    }

    private static int failure(Console console, Exception problem) {
        if (System.getenv(DEBUG) != null) {
            problem.printStackTrace(console.err());
        }
        String message = problem.getMessage();
        if (problem instanceof RefusedException refused) {
            console.printError(refused);
        } else if (problem instanceof IOException && message != null) {
            console.printError(message);
        } else {
            console.printError(
                    "this is a bug: " + problem + " (" + DEBUG + "=1 prints a stack trace)");
        }
        return Exit.FAILED;
    }

    private static int help(Console console, List<String> about) {
        Subcommand subcommand = about.isEmpty() ? null : find(about.getFirst());
        if (subcommand != null) {
            subcommand.printHelp(console.out());
            return Exit.DONE;
        }
        if (!about.isEmpty()) {
            return unknown(console);
        }
        printOverview(console.out());
        return Exit.DONE;
    }

    private static void printOverview(PrintStream out) {
        out.println("Warren: one encrypted network for containers on several machines.");
        out.println();
        out.println("usage: warren COMMAND [--help]");
        out.println("       warren help [COMMAND]");
        out.println("       warren version");
        var text = new ReportText(out, Subcommand.HELP_COLUMNS);
        for (Group group : GROUPS) {
            out.println();
            out.println(group.title + ":");
            group.commands.forEach(
                    it -> text.paragraph("  %-10s  ".formatted(it.name()), it.summary()));
        }
        out.println();
        out.println("exit codes: 0 success; 1 failure, with the reason on stderr; 2 usage error");
    }

    private static int version(Console console) {
        console.out().println("warren " + BuildInfo.current().text());
        return Exit.DONE;
    }

    private static int unknown(Console console) {
        console.printError("no such command; run `warren help` for a list");
        return Exit.USAGE;
    }

    private static @Nullable Subcommand find(String name) {
        return COMMANDS.stream()
                .filter(subcommand -> subcommand.name().equals(name))
                .findFirst()
                .orElse(null);
    }
}
