// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.AgentConfig;
import warren.control.AgentClient;
import warren.control.RefusedException;
import warren.control.Remedy;
import warren.control.ReportText;
import warren.control.Route;
import warren.control.text.UserText;

/// Connects a command to three streams and the node's agent. Tests replace them.
///
/// @param in the stream for reading a token
/// @param out the requested output, nothing else
/// @param err progress, and the reason why a command failed
/// @param socket of the agent's API
/// @param config the agent's configuration file; null if unknown
/// @param descriptors the directory whose links `1` and `2` lead to the files behind `out` and
///     `err`; null if these streams are in memory
record Console(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Path socket,
        @Nullable Path config,
        @Nullable Path descriptors) {

    Console(InputStream in, PrintStream out, PrintStream err, Path socket) {
        this(in, out, err, socket, null, null);
    }

    static Console ofProcess() {
        return new Console(
                System.in,
                System.out,
                System.err,
                AgentClient.SOCKET,
                AgentConfig.FILE,
                Path.of("/proc/self/fd"));
    }

    /// Returns [#out], after making it [private][PrivateOutput]. Call it before the agent creates
    /// the secret, so that a failure leaves no invitation or device behind.
    PrintStream secretOut() throws RefusedException {
        requirePrivate("1");
        return out;
    }

    /// Like [#secretOut], for [#err].
    PrintStream secretErr() throws RefusedException {
        requirePrivate("2");
        return err;
    }

    private void requirePrivate(String descriptor) throws RefusedException {
        if (descriptors != null) {
            PrivateOutput.require(descriptors.resolve(descriptor));
        }
    }

    /// Whether the session is interactive. Since JDK 25 `System.console()` is null without a
    /// terminal.
    @SuppressWarnings("SystemConsoleNull")
    boolean isTerminal() {
        java.io.Console console = System.console();
        return in == System.in && console != null && console.isTerminal();
    }

    /// Prints reports to [#out].
    ReportText report() {
        return new ReportText(out, out == System.out ? columns(1) : ReportText.UNLIMITED);
    }

    /// Prints reports to [#err].
    ReportText errors() {
        return new ReportText(err, err == System.err ? columns(2) : ReportText.UNLIMITED);
    }

    /// The launcher sets this property for each descriptor that is a terminal.
    private static int columns(int descriptor) {
        return Integer.getInteger("warren.columns." + descriptor, ReportText.UNLIMITED);
    }

    AgentClient agent() {
        return new AgentClient(socket);
    }

    /// For information that a command can do without. Empty if the agent refuses or does not
    /// answer.
    <R> Optional<R> ask(Route<Route.Empty, R> route) {
        try {
            return Optional.of(agent().call(route));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Waits between two requests.
    static void pause(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted; the agent continues in the background");
        }
    }

    /// Flushes the output and returns the exit code. Lost output, such as a token written to a full
    /// disk, fails the command.
    int finish(int code) {
        if (code == Exit.DONE && out.checkError()) {
            if (out == System.out && isPiped()) {
                return Exit.UNREAD; // the reader closed the pipe, as with `| head`
            }
            printError("the output could not be written");
            return Exit.FAILED;
        }
        return code;
    }

    /// A write to a pipe fails only if the reader has closed it.
    private static boolean isPiped() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/1"))
                    .toString()
                    .startsWith("pipe:");
        } catch (IOException _) {
            return false;
        }
    }

    /// Reports a problem of the node after a command that succeeded.
    void warn(String problem, Remedy... remedies) {
        errors().paragraph("problem: ", problem);
        errors().details(List.of(), List.of(remedies));
    }

    /// Prints why a command that succeeded may not do what the user expects.
    void printWarnings(List<String> warnings) {
        warnings.forEach(it -> errors().paragraph("warning: ", it));
    }

    /// Prints the agent's reason for a failure.
    void printError(RefusedException refused) {
        errors().print("warren: ", refused.problem());
    }

    /// Prints the line that goes with [Exit#FAILED]. It may repeat an argument, so it is
    /// shortened and its control characters are replaced.
    void printError(String why) {
        String line = UserText.shorten(why.lines().findFirst().orElse("failed"));
        errors().paragraph("warren: ", line.replaceAll("\\p{Cc}", "?"));
    }
}
