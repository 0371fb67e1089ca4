// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.tunnel.Tunnel;
import warren.control.Diagnosis;

/// Collects reconciliation problems for `status` and logs changes. Written on the reconcile loop
/// and read from any thread.
final class ReconcileStatus {
    private static final Logger LOG = System.getLogger(ReconcileStatus.class.getName());

    private final Tunnel tunnel;

    private volatile List<Diagnosis> problems = List.of();

    ReconcileStatus(Tunnel tunnel) {
        this.tunnel = tunnel;
    }

    static Diagnosis failure(Exception e) {
        if (!(e instanceof IOException expected)) {
            LOG.log(Level.ERROR, "pass failed", e);
            return bug(e);
        }
        Diagnosis effect =
                ProblemCode.RECONCILE_FAILED
                        .of("the agent cannot finish configuring this host's network")
                        .because("the agent retries automatically")
                        .fix(ProblemCode.CHECK_LOG);
        return effect.unlessKnown(expected);
    }

    /// The problems of the last pass, or that the tunnel is still starting.
    List<Diagnosis> problems() {
        List<Diagnosis> last = problems;
        return last.isEmpty() && tunnel.isStarting() ? List.of(starting()) : last;
    }

    void report(List<Diagnosis> found) {
        List<Diagnosis> before = problems;
        problems = List.copyOf(found);
        for (Diagnosis problem : found) {
            if (!before.contains(problem)) {
                LOG.log(Level.WARNING, "problem detected: {0}", problem.line());
            }
        }
        if (found.isEmpty() && !before.isEmpty()) {
            LOG.log(Level.INFO, "all problems are resolved");
        }
    }

    static Diagnosis bug(Exception e) {
        return ProblemCode.RECONCILE_FAILED
                .of("a bug keeps the agent from configuring this host's network")
                .because("reconciliation failed with " + e)
                .fix("report the bug with the agent's log", "journalctl -u warren");
    }

    static Diagnosis starting() {
        return ProblemCode.TUNNEL_STARTING.of(
                "the tunnel is starting, and traffic waits for it", "wait a few seconds");
    }
}
