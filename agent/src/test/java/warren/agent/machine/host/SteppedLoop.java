// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// A loop without a thread. Virtual time runs its tasks, and [#call] runs work at once. A runtime
/// exception in a task ends the test.
final class SteppedLoop implements Loop {
    private final VirtualTime time;
    private final TimerHandler timerHandler;
    private final Queue<Task> queue = new ArrayDeque<>();
    private boolean running;
    private boolean stopped;
    private boolean busy;
    private boolean stalled;
    private long dueNanos;

    /// How many more calls succeed before all of them time out.
    private long callsInTime = Long.MAX_VALUE;

    /// Whether the work of the next call that times out has started, and so still runs.
    private boolean lateCallStarted;

    /// The time of the next planned step. Steps planned for another time do nothing.
    private long plannedNanos = Long.MAX_VALUE;

    SteppedLoop(VirtualTime time, TimerHandler timerHandler) {
        this.time = time;
        this.timerHandler = timerHandler;
    }

    @Override
    public void start() {
        running = true;
        dueNanos = time.now();
        plan();
    }

    @Override
    public void stop(Duration timeout) {
        running = false;
        stopped = true;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    void timeOutAfter(long calls, boolean started) {
        callsInTime = calls;
        lateCallStarted = started;
    }

    void stall(boolean now) {
        stalled = now;
        plan();
    }

    @Override
    public boolean isStalled(Duration timeout) {
        return stalled || !running;
    }

    @Override
    public void dueBy(long atNanos) {
        dueNanos = Math.min(dueNanos, atNanos);
    }

    @Override
    public boolean offer(Task task) {
        if (!stopped) {
            queue.add(task);
            plan();
        }
        return !stopped;
    }

    @Override
    public <T> T call(Work<T> work, Duration timeout) throws IOException {
        return callNow(work, lateCallStarted);
    }

    @Override
    public <T> T callEvenIfLate(Work<T> work, Duration timeout) throws IOException {
        return callNow(work, true);
    }

    private <T> T callNow(Work<T> work, boolean runsIfLate) throws IOException {
        if (stalled) {
            throw new AssertionError("waits for a stalled loop");
        }
        if (!running) {
            throw new IOException("the agent is stopping or overloaded");
        }
        if (busy) {
            return work.run();
        }
        if (callsInTime-- <= 0) {
            lateCallStarted = false;
            if (runsIfLate) {
                offer(work::run);
            }
            throw new IOException("the loop did not respond in time");
        }
        drain();
        busy = true;
        try {
            return work.run();
        } finally {
            busy = false;
            plan();
        }
    }

    private void plan() {
        long next = queue.isEmpty() ? dueNanos : time.now();
        if (running && !stalled && !busy && next < plannedNanos) {
            plannedNanos = next;
            time.at(next, () -> step(next));
        }
    }

    private void step(long planned) {
        if (planned != plannedNanos) {
            return;
        }
        plannedNanos = Long.MAX_VALUE;
        if (running && !stalled && !busy) {
            drain();
            runTimer();
            plan();
        }
    }

    private void drain() {
        while (!queue.isEmpty()) {
            execute(queue.remove());
        }
    }

    private void runTimer() {
        if (dueNanos <= time.now()) {
            dueNanos = time.now() + TimeUnit.SECONDS.toNanos(1);
            execute(() -> dueNanos = timerHandler.run(time.now()));
        }
    }

    private void execute(Task task) {
        busy = true;
        try {
            task.run();
        } catch (IOException _) {
            // Ignored: the next timer run tries again, as on a real loop.
        } finally {
            busy = false;
        }
    }
}
