// SPDX-License-Identifier: Apache-2.0
package warren.tunnel;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import warren.linux.Processes;
import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;

/// A process that outlives the process that started it, in a session of its own: `warren wireguard
/// -f IFACE` or `warren relay`. It reports on its standard output that it is ready, or why it
/// failed. Thread-safe.
public final class DetachedProcess {
    /// By exit code, which is 128 plus the signal. A JVM that catches a fault exits with `abort`.
    private static final Map<Integer, String> CRASH_SIGNALS =
            Map.of(
                    132, "SIGILL", 133, "SIGTRAP", 134, "SIGABRT", 135, "SIGBUS", 136, "SIGFPE",
                    139, "SIGSEGV");

    /// The lines of the JVM's banner that name the fault, the native frame and the report file.
    /// They are only quoted; no decision depends on them.
    private static final Pattern CRASH_DETAIL =
            Pattern.compile("# +(SIG[A-Z]+|C +\\[.*|/.*|There is insufficient memory)");

    /// Set for the background process: it reports on its standard output.
    public static final String REPORT_VARIABLE = "WARREN_TUNNEL_REPORT";

    /// The alias that the interface gets before the socket appears (`ip link set … alias`).
    public static final String ALIAS_VARIABLE = "WARREN_TUNNEL_ALIAS";

    /// Reports that the process is ready.
    static final String READY = "ready";

    private static final String LAUNCHER_VARIABLE = "WARREN_LAUNCHER";

    private final String name;
    private final Process process;
    private final CompletableFuture<String> report = new CompletableFuture<>();

    private DetachedProcess(String name, Process process) {
        this.name = name;
        this.process = process;
    }

    /// Starts the process and does not wait for it.
    ///
    /// @param command its whole command line
    /// @param name what messages call it
    /// @param variables to add to its environment
    /// @param errors receives its standard error, for as long as it runs
    public static DetachedProcess start(
            List<String> command,
            String name,
            Map<String, String> variables,
            ProcessBuilder.Redirect errors)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put(REPORT_VARIABLE, "1");
        builder.environment().putAll(variables);
        builder.redirectInput(new File("/dev/null"));
        builder.redirectError(errors);
        return of(name, builder.start());
    }

    /// Tracks a process that was started with [#REPORT_VARIABLE] in some other way.
    public static DetachedProcess of(String name, Process process) {
        DetachedProcess started = new DetachedProcess(name, process);
        Thread.ofVirtual().start(started::listen);
        return started;
    }

    /// Called by the process itself, to leave its parent's session.
    static void leaveSession() throws IOException {
        try {
            Processes.detach();
        } catch (ErrnoException e) {
            if (e.errno() != Errno.EPERM) { // under systemd it already leads its own
                throw e;
            }
        }
    }

    private void listen() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            String line = lines.readLine();
            if (line != null && !line.startsWith("#")) {
                report.complete(line);
                return;
            }
            // The JVM prints its fatal error banner on standard output.
            List<String> banner = lines.lines().toList();
            report.complete(name + ": " + describeExit(process.waitFor(), banner));
        } catch (IOException | UncheckedIOException e) {
            report.completeExceptionally(e);
        } catch (InterruptedException _) { // no other code can interrupt this thread
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until the process is ready, at most `timeout`.
    ///
    /// @return false if it is still starting
    /// @throws IOException with the reason in one line if it did not start
    public boolean awaitReady(Duration timeout) throws IOException, InterruptedException {
        try {
            String line = report.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (line.equals(READY)) {
                return true;
            }
            throw new IOException(line);
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
    }

    /// Whether the process has crashed. Waits briefly, because a dying process closes its sockets
    /// before its exit code is available.
    boolean hasCrashed() throws InterruptedException {
        return process.waitFor(1, TimeUnit.SECONDS)
                && CRASH_SIGNALS.containsKey(process.exitValue());
    }

    public void kill() {
        process.destroyForcibly();
    }

    /// The command that runs `warren wireguard -f NAME` the way this process was run: by the
    /// launcher, or else by this process's Java with its flags. The tunnel's flags come first, so
    /// that explicit ones win. Our own arguments are left out.
    ///
    /// @param argumentCount how many arguments at the end of this process's command line are ours
    static List<String> ownCommand(Map<String, String> environment, int argumentCount, String name)
            throws IOException {
        String launcher = environment.get(LAUNCHER_VARIABLE);
        if (launcher != null) {
            return List.of(launcher, "wireguard", "-f", name);
        }
        String line = Files.readString(Path.of("/proc/self/cmdline"));
        List<String> own = new ArrayList<>(Arrays.asList(line.split("\0", -1)));
        own.removeLast(); // keep only what follows the last terminator
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse(own.getFirst()));
        command.addAll(TunnelJvm.FLAGS);
        command.addAll(own.subList(1, own.size() - argumentCount));
        command.addAll(List.of("-f", name));
        return command;
    }

    /// How a process exited, in one line.
    ///
    /// @param banner what the JVM printed about a fatal error, if anything
    private static String describeExit(int exitCode, List<String> banner) {
        List<String> details = new ArrayList<>();
        for (String line : banner) {
            var detail = CRASH_DETAIL.matcher(line);
            if (detail.lookingAt()) {
                details.add(detail.group(1).replaceFirst("^C +", "in "));
            }
        }
        if (details.isEmpty() && !CRASH_SIGNALS.containsKey(exitCode)) {
            return "its process exited with code " + exitCode;
        }
        return "its process crashed: "
                + (details.isEmpty() ? CRASH_SIGNALS.get(exitCode) : String.join(", ", details));
    }
}
