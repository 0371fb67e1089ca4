// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.net.IpAddress;

/// Limits how many requests of other members are handled at once. Further requests wait in the
/// order of their arrival, because a `why` about a service sends one for each replica. Thread-safe.
final class RequestQueue {
    private static final int MAX_RUNNING = 16;
    private static final int MAX_RUNNING_PER_MEMBER = 4;

    /// Requests beyond these limits are dropped, and their senders repeat them.
    private static final int MAX_WAITING = 128;

    private static final int MAX_WAITING_PER_MEMBER = 64;

    /// A sender that has not repeated its request for this long has given up.
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(5);

    record RequestId(IpAddress peer, long number) {}

    private record Request(RequestId id, Runnable work, long receivedNanos) {}

    private final Host host;
    private final Set<RequestId> running = new HashSet<>();
    private final Map<RequestId, Request> waiting = new LinkedHashMap<>();

    RequestQueue(Host host) {
        this.host = host;
    }

    /// Runs the work on another thread, unless the same request is already running or waiting.
    void submit(RequestId id, Runnable work) {
        Request first = admit(new Request(id, work, host.nanoTime()));
        if (first != null) {
            host.start("diagnostic", () -> runFrom(first));
        }
    }

    private synchronized @Nullable Request admit(Request request) {
        RequestId id = request.id;
        boolean hasRoom =
                canRun(id)
                        || (waiting.size() < MAX_WAITING
                                && countOfSender(waiting.keySet(), id) < MAX_WAITING_PER_MEMBER);
        if (!running.contains(id) && (hasRoom || waiting.containsKey(id))) {
            waiting.put(id, request);
        }
        return takeNext();
    }

    private void runFrom(Request first) {
        for (Request request = first; request != null; request = takeNext()) {
            try {
                request.work.run();
            } finally {
                finish(request.id);
            }
        }
    }

    private synchronized void finish(RequestId id) {
        running.remove(id);
    }

    /// Marks the oldest request that the limits allow as running; null if there is none.
    private synchronized @Nullable Request takeNext() {
        long nowNanos = host.nanoTime();
        waiting.values().removeIf(it -> nowNanos - it.receivedNanos > ABANDONED_NANOS);
        Request next =
                waiting.values().stream().filter(it -> canRun(it.id)).findFirst().orElse(null);
        if (next != null) {
            waiting.remove(next.id);
            running.add(next.id);
        }
        return next;
    }

    private boolean canRun(RequestId id) {
        return running.size() < MAX_RUNNING && countOfSender(running, id) < MAX_RUNNING_PER_MEMBER;
    }

    private static long countOfSender(Set<RequestId> all, RequestId id) {
        return all.stream().filter(it -> it.peer.equals(id.peer)).count();
    }
}
