// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// The steps that undo what the demo did, newest first. Confined to the demo's thread.
final class Cleanup {
    /// One step of the cleanup.
    interface Action {
        void run() throws IOException, InterruptedException;
    }

    private final Deque<Action> steps = new ArrayDeque<>();

    /// Call it before creating the resource, so that a half-created one is removed too.
    void later(Action step) {
        steps.push(step);
    }

    /// Runs all steps, even if some fail.
    ///
    /// @return what could not be undone
    List<String> run() {
        List<String> problems = new ArrayList<>();
        while (!steps.isEmpty()) {
            try {
                steps.pop().run();
            } catch (IOException | RuntimeException e) {
                problems.add(String.valueOf(e.getMessage()));
            } catch (InterruptedException _) {
                // A second Ctrl-C: run the remaining steps anyway.
                problems.add("interrupted while cleaning up");
            }
        }
        return problems;
    }
}
