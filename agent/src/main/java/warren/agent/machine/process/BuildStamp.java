// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.tunnel.confine.Role;

/// Records which build a running tunnel or relay has, and so decides when to replace it. A process
/// without a stamp comes from a release that wrote none. Confined to one thread, except for
/// [#problem].
public final class BuildStamp {
    private static final Logger LOG = System.getLogger(BuildStamp.class.getName());

    private static final Duration RETRY = Duration.ofMinutes(5);

    /// Distinguishes the running process from any earlier one.
    public interface Instance {
        String identify() throws IOException;
    }

    private final Role role;
    private final Path file;
    private final ProcessStarter starter;
    private final Instance instance;
    private final LongSupplier nanoTime;
    private boolean current;
    private long failedNanos;
    private volatile @Nullable Diagnosis problem;

    /// @param starter if it knows no build, no process is outdated
    public BuildStamp(
            Role role,
            Path file,
            ProcessStarter starter,
            Instance instance,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.role = role;
        this.file = file;
        this.starter = starter;
        this.instance = instance;
        this.current = starter.build().isEmpty();
    }

    Role role() {
        return role;
    }

    String build() {
        return starter.build();
    }

    /// Whether the running process is outdated and no attempt to replace it has failed recently.
    boolean isReplacementDue() throws IOException {
        if (current || (problem != null && nanoTime.getAsLong() - failedNanos < RETRY.toNanos())) {
            return false;
        }
        current =
                (Files.exists(file) && Files.readString(file).equals(text()))
                        || starter.isUnitServing(role);
        if (current) {
            problem = null;
        }
        return !current;
    }

    /// Notes that this agent has started the running process.
    void started() {
        current = true;
        problem = null;
        try {
            Files.writeString(file, text());
        } catch (IOException e) { // costs one unnecessary replacement
            LOG.log(Level.WARNING, "cannot write {0} reason={1}", file, e.toString());
        }
    }

    /// Notes that no process is serving, so none is outdated.
    void exited() {
        problem = null;
    }

    void replacementFailed(IOException cause) {
        failedNanos = nanoTime.getAsLong();
        problem = outdated(role, cause);
        LOG.log(Level.WARNING, "{0}", problem.line());
    }

    /// Why the process is still outdated; null if it is not.
    @Nullable Diagnosis problem() {
        return problem;
    }

    private String text() throws IOException {
        return starter.build() + " " + instance.identify() + "\n";
    }

    static Diagnosis outdated(Role role, IOException cause) {
        return ProblemCode.OUTDATED_PROCESS
                .of("the " + role + " process still runs the previous build")
                .because("its replacement failed: " + cause.getMessage())
                .because("the agent retries every " + RETRY.toMinutes() + " minutes")
                .fix(ProblemCode.CHECK_LOG);
    }
}
