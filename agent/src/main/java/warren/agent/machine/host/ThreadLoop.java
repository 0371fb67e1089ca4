// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A loop on a thread of its own.
final class ThreadLoop implements Loop {
    private static final Logger LOG = System.getLogger(ThreadLoop.class.getName());

    /// How many tasks may wait. At the limit [#offer] drops its task, while [#call] waits for room.
    private static final int QUEUE_LIMIT = 4096;

    private final BlockingQueue<Task> queue = new LinkedBlockingQueue<>(QUEUE_LIMIT);
    private final Thread thread;
    private final TimerHandler timerHandler;
    private volatile boolean stopping;
    private volatile boolean working;
    private volatile long workingSinceNanos;

    // Owned by the loop.
    private long dueNanos;
    private String lastFailure = "";

    ThreadLoop(String name, TimerHandler timerHandler) {
        this.timerHandler = timerHandler;
        this.thread = Thread.ofPlatform().name(name).daemon(true).unstarted(this::runLoop);
    }

    @Override
    public void start() {
        dueNanos = System.nanoTime();
        thread.start();
    }

    @Override
    public void stop(Duration timeout) {
        stopping = true;
        if (!queue.offer(() -> {})) {
            thread.interrupt();
        }
        try {
            if (thread.isAlive() && !thread.join(timeout)) {
                LOG.log(Level.WARNING, "loop did not stop in time loop={0}", thread.getName());
                thread.interrupt();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isStalled(Duration timeout) {
        return !isRunning()
                || (working && System.nanoTime() - workingSinceNanos > timeout.toNanos());
    }

    @Override
    public boolean isRunning() {
        return thread.isAlive();
    }

    @Override
    public void dueBy(long atNanos) {
        dueNanos = Deadlines.earlier(atNanos, dueNanos);
    }

    @Override
    public boolean offer(Task task) {
        return !stopping && queue.offer(task);
    }

    @Override
    public <T> T call(Work<T> work, Duration timeout) throws IOException {
        return isCurrent() ? work.run() : submit(work).awaitOrCancel(timeout);
    }

    @Override
    public <T> T callEvenIfLate(Work<T> work, Duration timeout) throws IOException {
        return isCurrent() ? work.run() : submit(work).await(timeout);
    }

    private boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }

    private <T> PendingCall<T> submit(Work<T> work) throws IOException {
        PendingCall<T> call = new PendingCall<>(thread.getName(), work);
        try {
            if (stopping || !queue.offer(call, 1, TimeUnit.SECONDS)) {
                throw new IOException("the agent is stopping or overloaded");
            }
            return call;
        } catch (InterruptedException e) {
            throw PendingCall.interrupted(e);
        }
    }

    private void runLoop() {
        while (!stopping) {
            try {
                Task task = next();
                workingSinceNanos = System.nanoTime();
                working = true;
                if (task != null) {
                    task.run();
                }
                if (dueNanos - System.nanoTime() <= 0) {
                    runTimer();
                }
            } catch (InterruptedException _) {
                // Only stop() interrupts; the loop's condition ends it.
            } catch (IOException | RuntimeException e) {
                report(e);
            } finally {
                working = false;
            }
        }
    }

    /// Logs a failure once, not each time that it repeats.
    private void report(Exception e) {
        String failure = e.toString();
        if (failure.equals(lastFailure)) {
            return;
        }
        lastFailure = failure;
        if (e instanceof IOException) {
            LOG.log(
                    Level.WARNING,
                    "work failed loop={0} reason={1}",
                    thread.getName(),
                    e.getMessage());
        } else {
            LOG.log(Level.ERROR, "work failed loop=" + thread.getName(), e);
        }
    }

    private @Nullable Task next() throws InterruptedException {
        long waitNanos = dueNanos - System.nanoTime();
        return waitNanos <= 0 ? queue.poll() : queue.poll(waitNanos, TimeUnit.NANOSECONDS);
    }

    private void runTimer() throws IOException {
        // If the timer handler fails, it runs again after a pause, not at once.
        dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        dueNanos = timerHandler.run(System.nanoTime());
        lastFailure = "";
    }
}
