// SPDX-License-Identifier: Apache-2.0
package warren.agent.node.setup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Loop;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.WaitingJoins;

/// Runs `init`, `join` and `leave` one at a time, and knows how the current or last join stands.
/// Thread-safe.
public final class MembershipRequests {
    /// How long a request waits for an earlier one, such as the last attempt of a `join --wait`.
    private static final Duration GIVE_WAY = Duration.ofSeconds(10);

    private final ReentrantLock turn = new ReentrantLock();
    private final WaitingJoins waitingJoins;

    /// What a running join is waiting for; null if there is none.
    private volatile @Nullable Diagnosis runningJoin;

    /// Why the last join failed; null after a successful init, join or leave.
    private volatile @Nullable Diagnosis joinFailure;

    public MembershipRequests(WaitingJoins waitingJoins) {
        this.waitingJoins = waitingJoins;
    }

    /// Runs a request after the current one. Calls may be nested.
    ///
    /// @throws RefusedException if the current request does not end soon
    public <T> T inTurn(Loop.Work<T> request) throws IOException {
        try {
            if (!turn.tryLock(GIVE_WAY.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new RefusedException(
                        Diagnosis.of("another init, join or leave is in progress")
                                .fix("wait for it"),
                        true);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the agent is stopping");
        }
        try {
            return request.run();
        } finally {
            turn.unlock();
        }
    }

    /// Whether a later request is waiting. A join that only waits for its issuer then gives way.
    public boolean isSuperseded() {
        return turn.hasQueuedThreads();
    }

    /// Runs a join, so that `status` reports first its progress and then its failure.
    public <T> T reportJoin(Diagnosis progress, Loop.Work<T> join) throws IOException {
        runningJoin = progress;
        try {
            return join.run();
        } catch (IOException e) {
            // The cause is the same refusal without "cannot join: ".
            joinFailure =
                    JoinCause.lastJoin(
                            Diagnosis.of(e.getCause() instanceof RefusedException bare ? bare : e));
            throw e;
        } finally {
            runningJoin = null;
        }
    }

    public boolean isJoining() {
        return runningJoin != null;
    }

    public void forgetFailedJoin() {
        joinFailure = null;
    }

    /// The running join, or else the failure of the last join; null if there is neither.
    public @Nullable Diagnosis joinProblem() {
        Diagnosis running = runningJoin;
        Diagnosis failure = joinFailure;
        if (running != null || failure == null) {
            return running;
        }
        List<Long> waiting = waitingJoins.processes();
        return waiting.isEmpty()
                ? failure
                : failure.because(
                        "`warren join --wait` (PID "
                                + waiting.getFirst()
                                + ") is still retrying, unless you cancel it with `warren leave`");
    }
}
