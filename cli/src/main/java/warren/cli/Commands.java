// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.RefusedException;

/// All commands, and what they share: how they are found, how they fail, and their exit codes.
///
/// The command line is parsed by hand: a library took three times as long as everything else that
/// `warren status` does.
final class Commands {
    /// The environment variable that makes failures print their stack trace, for developers of
    /// Warren.
    private static final String DEBUG = "WARREN_DEBUG";

    static final List<Verb> VERBS =
            List.of(
                    InitCommand.VERB,
                    JoinCommand.VERB,
                    InviteCommand.VERB,
                    TokenCommand.VERB,
                    StatusCommand.VERB,
                    PeersCommand.VERB,
                    ContainersCommand.VERB,
                    AddressesCommand.VERB,
                    WhyCommand.VERB,
                    PingCommand.VERB,
                    DoctorCommand.VERB,
                    WebCommand.VERB,
                    KeyCommand.VERB,
                    SecretCommand.VERB,
                    EndpointCommand.VERB,
                    TrustCommand.VERB,
                    EvictCommand.VERB,
                    ForgetCommand.VERB,
                    LeaveCommand.VERB,
                    AttachCommand.VERB,
                    DetachCommand.VERB,
                    DockerCommand.VERB,
                    NetworkCommand.VERB,
                    CniCommand.VERB,
                    AgentCommand.VERB,
                    AgentCommand.TEARDOWN,
                    WireguardCommand.VERB,
                    RelayCommand.VERB,
                    DemoCommand.VERB);

    private Commands() {}

    /// Parses and runs one command line. Mistakes of the user and failures of the agent do not
    /// throw.
    static int run(Console console, String... arguments) {
        String first = arguments.length == 0 ? "help" : arguments[0];
        List<String> rest =
                Arrays.asList(arguments).subList(Math.min(1, arguments.length), arguments.length);
        return switch (first) {
            case "help", "--help", "-h" -> help(console, rest);
            case "version", "--version", "-V" -> version(console);
            default -> {
                Verb verb = find(first);
                yield verb == null ? unknown(console) : run(console, verb, rest);
            }
        };
    }

    private static int run(Console console, Verb verb, List<String> arguments) {
        if (asksForHelp(arguments)) {
            verb.printHelp(console.out());
            return Exit.DONE;
        }
        if (verb.equals(WireguardCommand.VERB)) {
            return WireguardCommand.run(console, arguments);
        }
        try {
            return verb.action().run(Words.parse(verb, arguments), console);
        } catch (UsageException e) {
            console.complain(e.getMessage() + "; usage: " + verb.synopsis());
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
        if (problem instanceof IOException && message != null) {
            console.complain(message);
        } else {
            console.complain(
                    "this is a bug: " + problem + " (" + DEBUG + "=1 prints a stack trace)");
        }
        return Exit.FAILED;
    }

    private static int help(Console console, List<String> about) {
        Verb verb = about.isEmpty() ? null : find(about.getFirst());
        if (verb != null) {
            verb.printHelp(console.out());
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
        out.println();
        Facts facts = new Facts();
        VERBS.forEach(verb -> facts.add("  " + verb.name(), verb.summary()));
        facts.add("  help [COMMAND]", "show this list, or a command's options");
        facts.add("  version", "print the version");
        facts.print(out);
        out.println();
        out.println("exit codes: 0 success; 1 failure, with the reason on stderr; 2 usage error");
    }

    private static int version(Console console) {
        console.out().println("warren " + Version.number());
        return Exit.DONE;
    }

    private static int unknown(Console console) {
        console.complain("no such command; run `warren help` for a list");
        return Exit.USAGE;
    }

    private static @Nullable Verb find(String name) {
        return VERBS.stream().filter(verb -> verb.name().equals(name)).findFirst().orElse(null);
    }
}
