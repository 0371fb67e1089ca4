// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Hands events to the clients of `/events`. Each client has its own thread and queue, so a slow
/// client delays no other. Thread-safe.
final class Subscribers {
    static final int MAX_SUBSCRIBERS = 32;

    /// A subscriber that is further behind is disconnected, which makes a proxy list again.
    static final int MAX_BACKLOG = 20_000;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final Semaphore places = new Semaphore(MAX_SUBSCRIBERS);

    /// Guarded by `this`.
    private final Set<Subscription> all = new HashSet<>();

    /// Belongs to the thread that subscribed. That thread is interrupted to end the subscription,
    /// which also aborts a blocked write.
    final class Subscription implements AutoCloseable {
        private final Thread thread = Thread.currentThread();
        private final BlockingQueue<List<Listing.Event>> batches = new LinkedBlockingQueue<>();
        private final AtomicInteger backlog = new AtomicInteger();

        /// Waits for the next events. An empty list asks the caller to test its connection.
        List<Listing.Event> next() throws InterruptedException {
            List<Listing.Event> events = batches.take();
            backlog.addAndGet(-events.size());
            return events;
        }

        @Override
        public void close() {
            synchronized (Subscribers.this) {
                all.remove(this);
            }
            places.release();
        }
    }

    /// Null if there are too many subscribers.
    @Nullable Subscription subscribe() throws InterruptedException {
        if (!places.tryAcquire()) {
            probe();
            if (!places.tryAcquire(PROBE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                return null;
            }
        }
        Subscription subscription = new Subscription();
        synchronized (this) {
            all.add(subscription);
        }
        return subscription;
    }

    /// Only a write reveals that a client has closed its connection.
    private synchronized void probe() {
        all.stream().filter(it -> it.batches.isEmpty()).forEach(it -> it.batches.add(List.of()));
    }

    synchronized void publish(List<Listing.Event> events) {
        if (events.isEmpty()) {
            return;
        }
        for (Subscription each : all) {
            if (each.backlog.getAndAdd(events.size()) > MAX_BACKLOG) {
                each.thread.interrupt();
            } else {
                each.batches.add(events);
            }
        }
    }

    synchronized boolean includes(Thread thread) {
        return all.stream().anyMatch(it -> it.thread.equals(thread));
    }

    synchronized void disconnectAll() {
        all.forEach(it -> it.thread.interrupt());
    }
}
