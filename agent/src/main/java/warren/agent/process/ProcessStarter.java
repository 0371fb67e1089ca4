// SPDX-License-Identifier: Apache-2.0
package warren.agent.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.problem.ProblemCode;
import warren.control.Finding;
import warren.tunnel.DetachedProcess;

/// Starts a process that outlives the agent: in its own unit if the agent runs in the packaged
/// systemd service, and otherwise as a detached child. Immutable.
///
/// @param launcher the command that runs Warren
/// @param environment the agent's environment
public record ProcessStarter(List<String> launcher, Map<String, String> environment) {
    /// The roles of a WireGuard process: for other nodes, and for devices.
    public static final String TUNNEL = "tunnel";

    public static final String GATEWAY = "gateway";

    private static final String LOG_LEVEL = "LOG_LEVEL";
    private static final Path UNIT_FILES = Path.of("/run/warren/units");

    public ProcessStarter {
        launcher = List.copyOf(launcher);
        environment = Map.copyOf(environment);
    }

    /// Identifies the installed code and runtime; empty if the launcher script did not start us.
    public String build() {
        return environment.getOrDefault("WARREN_BUILD", "");
    }

    /// Null unless the installation was upgraded without restarting this agent.
    public @Nullable Finding agentProblem() {
        try {
            Path file = Path.of(launcher.getFirst()).resolveSibling("../build");
            return build().isEmpty() || Files.readString(file).strip().equals(build())
                    ? null
                    : ProblemCode.OUTDATED_PROCESS.of(
                            "another build of Warren has been installed since the agent started",
                            "restart the agent");
        } catch (IOException _) {
            return null; // it is being replaced right now
        }
    }

    /// @param log receives a child's error output; a unit logs to the journal
    public DetachedProcess startTunnel(
            String role, String name, Map<String, String> variables, Path log) throws IOException {
        return start(role, List.of("wireguard", "-f", name), variables, log);
    }

    DetachedProcess startService(String command, Path directory, Map<String, String> variables)
            throws IOException {
        List<String> arguments = List.of(command, "--directory", directory.toString());
        return start(command, arguments, variables, directory.resolve("log"));
    }

    /// Whether this build's unit has started and is still running, even if this agent did not start
    /// it.
    boolean isUnitServing(String role) throws IOException {
        return usesUnits()
                && UnitProcess.hasReportedAndRuns(Systemctl::run, UNIT_FILES, unit(role));
    }

    private boolean usesUnits() {
        return "1".equals(environment.get("WARREN_SYSTEMD"));
    }

    private String unit(String role) {
        return (role.equals(GATEWAY) ? "warren-tunnel@gateway-" : "warren-" + role + "@") + build();
    }

    private DetachedProcess start(
            String role, List<String> arguments, Map<String, String> extra, Path log)
            throws IOException {
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeIf(name -> !name.matches("WARREN\\w+|JAVA_HOME"));
        // At the process's own default level, its log would grow without limit.
        variables.put(LOG_LEVEL, environment.getOrDefault(LOG_LEVEL, "error"));
        variables.putAll(extra);
        if (!usesUnits()) {
            List<String> command = Stream.concat(launcher.stream(), arguments.stream()).toList();
            return DetachedProcess.start(
                    command, role, variables, ProcessBuilder.Redirect.to(log.toFile()));
        }
        variables.put(DetachedProcess.REPORT_VARIABLE, "1");
        variables.put("ARGUMENT", arguments.getLast());
        String unit = unit(role);
        return DetachedProcess.of(
                unit, UnitProcess.start(Systemctl::run, UNIT_FILES, unit, variables));
    }
}
