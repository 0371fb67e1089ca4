// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.tunnel.DetachedProcess;
import warren.tunnel.confine.Confinement;
import warren.tunnel.confine.Role;
import warren.tunnel.files.ServiceFiles;

/// Starts a process that outlives the agent: in its own unit if the agent runs in the packaged
/// systemd service, and otherwise as a detached child. The process starts as root and then
/// gives up its privileges; see [Confinement]. Immutable.
///
/// @param launcher the command that runs Warren
/// @param environment the agent's environment
public record ProcessStarter(List<String> launcher, Map<String, String> environment) {
    /// The variables that a unit inherits from the agent. A script that starts the agent may have
    /// put a credential into a variable such as `WARREN_TOKEN`.
    private static final Pattern FOR_UNIT =
            Pattern.compile("WARREN(?!.*(TOKEN|SECRET|INVIT|JOIN))\\w+|JAVA_HOME");

    /// The further variables that a child inherits, because the launcher, the JVM or a library
    /// reads them.
    private static final Pattern FOR_CHILD =
            Pattern.compile(
                    "PATH|HOME|XDG_CACHE_HOME|TZ|LANG|(LC|LD|OPENSSL|MALLOC)_\\w+|\\w*JAVA_\\w*OPTIONS");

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
    public @Nullable Diagnosis agentProblem() {
        try {
            Path file = Path.of(launcher.getFirst()).resolveSibling("../build");
            return build().isEmpty() || Files.readString(file).strip().equals(build())
                    ? null
                    : outdatedAgent();
        } catch (IOException _) {
            return null; // it is being replaced right now
        }
    }

    /// @param log receives a child's error output; a unit logs to the journal
    public DetachedProcess startTunnel(
            Role role, String name, Map<String, String> variables, Path log) throws IOException {
        return start(
                role,
                log.resolveSibling(role.toString()),
                List.of("wireguard", "-f", name),
                variables,
                log);
    }

    DetachedProcess startService(Role role, Path directory, Map<String, String> variables)
            throws IOException {
        List<String> arguments = List.of(role.toString(), "--directory", directory.toString());
        return start(role, directory, arguments, variables, directory.resolve("log"));
    }

    /// Whether this build's unit has started and is still running, even if this agent did not start
    /// it.
    boolean isUnitServing(Role role) throws IOException {
        return usesUnits()
                && UnitProcess.hasReportedAndRuns(Systemctl::run, UNIT_FILES, unit(role));
    }

    private boolean usesUnits() {
        return "1".equals(environment.get("WARREN_SYSTEMD"));
    }

    private String unit(Role role) {
        return (role == Role.GATEWAY ? "warren-tunnel@gateway-" : "warren-" + role + "@") + build();
    }

    private DetachedProcess start(
            Role role, Path directory, List<String> arguments, Map<String, String> extra, Path log)
            throws IOException {
        ServiceFiles.createDirectory(directory);
        Map<String, String> variables = new TreeMap<>(environment);
        variables.keySet().removeIf(FOR_UNIT.asMatchPredicate().negate());
        variables.putAll(Confinement.variables(role, directory));
        // At the process's own default level, its log would grow without limit.
        variables.put(LOG_LEVEL, environment.getOrDefault(LOG_LEVEL, "error"));
        variables.put(DetachedProcess.REPORT_VARIABLE, "1");
        variables.putAll(extra);
        if (!usesUnits()) {
            List<String> command = Stream.concat(launcher.stream(), arguments.stream()).toList();
            ProcessBuilder child =
                    new ProcessBuilder(command)
                            .redirectInput(new File("/dev/null"))
                            .redirectError(log.toFile());
            child.environment().keySet().removeIf(FOR_CHILD.asMatchPredicate().negate());
            child.environment().putAll(variables);
            return DetachedProcess.of(role.toString(), child.start());
        }
        variables.put("ARGUMENT", arguments.getLast());
        String unit = unit(role);
        return DetachedProcess.of(
                unit, UnitProcess.start(Systemctl::run, UNIT_FILES, unit, variables));
    }

    static Diagnosis outdatedAgent() {
        return ProblemCode.OUTDATED_PROCESS
                .of("the agent still runs the previous build")
                .because("another build of Warren has been installed since the agent started")
                .fix("restart the agent", "systemctl restart warren");
    }
}
