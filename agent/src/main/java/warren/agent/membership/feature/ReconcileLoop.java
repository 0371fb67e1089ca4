// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.feature;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.host.Loop;
import warren.control.Diagnosis;

/// The reconcile loop, as the features see it on which the reconciler itself depends. Thread-safe.
public interface ReconcileLoop {
    /// Runs work on the loop and waits for its result.
    <T> T call(Loop.Work<T> work) throws IOException;

    /// See [Loop#callEvenIfLate].
    <T> T callEvenIfLate(Loop.Work<T> work) throws IOException;

    default void run(Loop.Task work) throws IOException {
        boolean _ = call(work.asWork());
    }

    default void runEvenIfLate(Loop.Task work) throws IOException {
        boolean _ = callEvenIfLate(work.asWork());
    }

    /// Requests a pass after a change of the members, paths or containers.
    void wake();

    /// Runs a full pass now and waits for it.
    void passNow() throws IOException;

    /// The problems of the last pass, or that the tunnel is still starting.
    List<Diagnosis> problems();

    /// Why something that the last pass has added gets no traffic; null if it does.
    ///
    /// @param own the problem of the step that adds it; null if that step has none
    default @Nullable Diagnosis obstacle(@Nullable Diagnosis own) {
        return own != null
                ? own
                : problems().stream().filter(ProblemCode::stopsNewTraffic).findFirst().orElse(null);
    }
}
