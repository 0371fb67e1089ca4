// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import warren.agent.Eventually;

@Timeout(180)
class LoopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long LONG_NANOS = TimeUnit.HOURS.toNanos(1);

    private Loop loop;

    @AfterEach
    void stop() {
        loop.stop(TIMEOUT);
        assertFalse(loop.offer(() -> {}));
        assertTrue(
                Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("loop-under-test")));
    }

    private void start(Loop.TimerHandler timerHandler) {
        loop = new ThreadLoop("loop-under-test", timerHandler);
        loop.start();
    }

    @Test
    void callRunsOnTheLoopAndReturnsTheResult() throws IOException {
        start(now -> now + LONG_NANOS);
        assertEquals("loop-under-test", loop.call(() -> Thread.currentThread().getName(), TIMEOUT));
    }

    @Test
    void isStalledOnlyDuringWork() throws IOException {
        start(now -> now + LONG_NANOS);
        assertTrue(loop.call(() -> loop.isStalled(Duration.ofNanos(-1)), TIMEOUT));
        assertFalse(loop.call(() -> loop.isStalled(Duration.ofHours(1)), TIMEOUT));
        Eventually.holds("it is idle", () -> !loop.isStalled(Duration.ofNanos(-1)));
    }

    @Test
    void failureReachesTheCallerAndTheLoopContinues() throws IOException {
        start(now -> now + LONG_NANOS);
        IOException e =
                assertThrows(
                        IOException.class,
                        () ->
                                loop.call(
                                        () -> {
                                            throw new IOException("no");
                                        },
                                        TIMEOUT));
        assertEquals("no", e.getMessage());
        assertThrows(
                IllegalStateException.class,
                () ->
                        loop.call(
                                () -> {
                                    throw new IllegalStateException("bug");
                                },
                                TIMEOUT));
        assertEquals(5, loop.call(() -> 5, TIMEOUT));
    }

    @Test
    void timerRunsWhenDueAndWhenWoken() throws InterruptedException {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(2);
        start(
                now -> {
                    first.countDown();
                    second.countDown();
                    return now + LONG_NANOS;
                });
        assertTrue(first.await(20, TimeUnit.SECONDS));
        loop.offer(() -> loop.dueBy(System.nanoTime()));
        assertTrue(second.await(20, TimeUnit.SECONDS));
    }

    @Test
    void failedTimerIsRetried() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        CountDownLatch again = new CountDownLatch(1);
        start(
                now -> {
                    if (runs.incrementAndGet() == 1) {
                        throw new IOException("not yet");
                    }
                    again.countDown();
                    return now + LONG_NANOS;
                });
        assertTrue(again.await(20, TimeUnit.SECONDS));
    }

    @Test
    void workThatTimesOutInTheQueueRunsOnlyIfItIsCleanup() throws IOException {
        start(now -> now + LONG_NANOS);
        Semaphore stall = new Semaphore(0);
        List<String> ran = new ArrayList<>();
        loop.offer(stall::acquireUninterruptibly);

        assertThrows(IOException.class, () -> loop.call(() -> ran.add("change"), Duration.ZERO));
        assertThrows(
                IOException.class,
                () -> loop.callEvenIfLate(() -> ran.add("cleanup"), Duration.ZERO));
        stall.release();

        assertEquals(List.of("cleanup"), loop.call(() -> ran, TIMEOUT));
    }

    @Test
    void workThatHasStartedIsNotReportedAsCancelled() {
        start(now -> now + LONG_NANOS);
        Semaphore stall = new Semaphore(0);
        Loop.Task work = stall::acquireUninterruptibly;
        var call = new PendingCall<>("loop", work.asWork());
        loop.offer(call);
        Eventually.holds("the work has started", stall::hasQueuedThreads);

        IOException e = assertThrows(IOException.class, () -> call.awaitOrCancel(Duration.ZERO));
        stall.release();

        assertTrue(e.getMessage().endsWith("may still take effect"), e.getMessage());
    }

    @Test
    void workOnTheLoopMayCallTheLoop() throws IOException {
        start(now -> now + LONG_NANOS);
        assertEquals(7, loop.call(() -> loop.call(() -> 7, TIMEOUT), TIMEOUT));
    }
}
