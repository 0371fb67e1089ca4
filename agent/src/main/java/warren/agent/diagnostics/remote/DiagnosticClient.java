// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.machine.host.Host;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.peer.PathLoop;
import warren.cluster.node.Member;
import warren.cluster.node.MemberState;
import warren.control.MalformedJsonException;
import warren.net.IpAddress;

/// Looks up other members and sends them diagnostic requests. The methods take the timeout for a
/// fast path, and extend it with [#timeout]. Thread-safe.
public record DiagnosticClient(
        Host host, LiveMap map, GossipLoop gossip, PathLoop paths, DiagnosticTransport transport) {
    /// Long enough for a handshake and a ping to the other side of the world.
    public static final Duration PING_TIMEOUT = Duration.ofMillis(800);

    public static final Duration REQUEST_TIMEOUT = Duration.ofMillis(1100);

    /// Far longer than the timeouts of the tests, which normally end a wait.
    public static final Duration TEST_LIMIT = Duration.ofSeconds(90);

    /// How much longer a member may take if its agent is known to be running.
    private static final int BUSY_TIMEOUT_FACTOR = 7;

    /// A member on a slow path can be declared dead, but refutes that within this time.
    private static final Duration REFUTATION = Duration.ofSeconds(6);

    /// More than [#timeout] ever adds.
    private static final Duration MAX_EXTENSION = Duration.ofSeconds(6);

    private static final long POOL_POLL_NANOS = Duration.ofMillis(10).toNanos();

    /// The members that have a working session with this node. A slow member may be suspect.
    public List<Member> connected() {
        Instant now = host.instant();
        return map.get().peers().stream()
                .filter(it -> it.state().isPresent())
                .filter(it -> paths.contact(it.id()).isConnected(now))
                .toList();
    }

    /// How long to wait for a reply from a member, or from a container on that member. Never
    /// blocks. Call it repeatedly while waiting: the first call starts a measurement, and the
    /// result allows for a very slow path until that measurement ends.
    ///
    /// @param base the timeout for a fast path
    public Duration timeout(Member member, Duration base) {
        return base.plus(paths.replyAllowance(member.id(), isSilent(member)));
    }

    /// Whether a member, or a container on that member, answers a ping.
    public boolean answersPing(Member member, IpAddress address, Duration timeout) {
        return host.isAnswering(address, () -> timeout(member, timeout));
    }

    /// A slow member is not silent, because gossip counts even a late ACK as an answer.
    public boolean isSilent(Member member) {
        long stateNanos = host.nanoTime() - member.stateSinceNanos();
        boolean mayRefute =
                stateNanos <= REFUTATION.toNanos()
                        && paths.contact(member.id()).hasSession(host.instant());
        return gossip.status().unanswered().containsKey(member.id())
                || paths.contact(member.id()).isSilent(host.instant())
                || member.state() == MemberState.LEFT
                || (member.state().hasDied() && !mayRefute);
    }

    /// The latest round trip to a member; zero if the member has not answered recently.
    public Duration roundTrip(Member member) {
        return paths.roundTrip(member.id());
    }

    /// @return null if no valid response arrived in time
    public <R> @Nullable R request(Member member, Request<R> request, Duration timeout) {
        return send(member, request, () -> timeout(member, timeout));
    }

    /// Like [#request], but extends the timeout if the member answers an echo request meanwhile. A
    /// silent member is thus reported quickly, and a busy member has time to finish its tests.
    ///
    /// @param hasAnswered whether the member's agent has just answered, which saves the echo
    ///     request
    public <R> @Nullable R requestAllowingForLoad(
            Member member, Request<R> request, Duration timeout, boolean hasAnswered) {
        // On a path that loses large packets, a longer wait would not bring the response.
        boolean hopeless = map.get().tunnelHealth(member.id()).losesSome();
        Duration extended = timeout.multipliedBy(hopeless ? 2 : BUSY_TIMEOUT_FACTOR);
        return hasAnswered
                ? request(member, request, extended)
                : requestWhileRunning(member, request, timeout, extended);
    }

    /// Waits for `extended` if the member answers an echo request, or any other, in time.
    public <R> @Nullable R requestWhileRunning(
            Member member, Request<R> request, Duration timeout, Duration extended) {
        long startNanos = host.nanoTime();
        return send(
                member,
                request,
                () -> {
                    boolean running = transport.hasAnsweredSince(member.address(), startNanos);
                    if (!running) {
                        transport.sendEcho(member.address());
                    }
                    // An agent that has just started is slow even to echo, but its gossip shows
                    // that it runs.
                    Duration untilEcho = isSilent(member) ? timeout : timeout.multipliedBy(3);
                    return timeout(member, running ? extended : untilEcho);
                });
    }

    /// A response and its sender.
    public record Response<R>(Member sender, R body) {}

    /// Sends a request to several members in parallel. Returns the responses that arrive in time.
    public <R> List<Response<R>> requestAll(
            List<Member> members, Request<R> request, Duration timeout) {
        List<AsyncResult<Response<R>>> all = new ArrayList<>();
        for (Member member : members) {
            all.add(
                    async(
                            () -> {
                                R body = request(member, request, timeout);
                                return body == null ? null : new Response<>(member, body);
                            }));
        }
        return AsyncResult.collect(host, all, timeout.plus(MAX_EXTENSION));
    }

    private <R> @Nullable R send(Member member, Request<R> request, Supplier<Duration> timeout) {
        NetworkMap now = map.get();
        if (new WorkerRequests(now, now.own()).confine(request) == null) {
            return null; // the member would not answer this worker
        }
        Request.Encoded<R> encoded = request.encode();
        byte[] json = transport.request(member.address(), encoded.question().json(), timeout);
        try {
            return json == null ? null : encoded.response().read(json);
        } catch (MalformedJsonException _) {
            return null; // like silence, so that one member cannot hide the responses of the others
        }
    }

    /// Whether a datagram of this length reaches the member, and an equally long reply returns.
    ///
    /// @param length in bytes, without IP and UDP headers. For 0, any response counts
    public boolean echoes(Member member, int length, Duration timeout) {
        byte[] request = DiagnosticDatagram.echo(length);
        long startNanos = host.nanoTime();
        return transport.request(member.address(), request, () -> timeout(member, timeout)) != null
                || (length == 0 && transport.hasAnsweredSince(member.address(), startNanos));
    }

    /// Starts work on its own thread.
    public <T> AsyncResult<T> async(Supplier<@Nullable T> work) {
        AsyncResult<T> result = new AsyncResult<>();
        host.start(
                "why",
                () -> {
                    try {
                        result.set(work.get());
                    } catch (RuntimeException e) {
                        result.set(null); // or the caller would wait until its timeout
                        throw e;
                    }
                });
        return result;
    }

    /// Runs the work for each item, on a limited number of threads. Starts no work after the
    /// timeout.
    ///
    /// @return the results that are not null and are ready within twice the timeout
    public <T, R> Map<T, R> inPool(
            List<T> items, int threads, Duration timeout, Function<T, @Nullable R> work) {
        Queue<T> waiting = new ConcurrentLinkedQueue<>(items);
        Map<T, R> results = new ConcurrentHashMap<>();
        long startNanos = host.nanoTime();
        Supplier<@Nullable Boolean> worker =
                () -> {
                    for (T item = waiting.poll();
                            item != null && host.nanoTime() - startNanos < timeout.toNanos();
                            item = waiting.poll()) {
                        R result = work.apply(item);
                        if (result != null) {
                            results.put(item, result);
                        }
                    }
                    return true;
                };
        List<AsyncResult<Boolean>> running = new ArrayList<>();
        while (running.size() < Math.min(threads, items.size())) {
            running.add(async(worker));
        }
        host.await(
                () -> running.stream().allMatch(AsyncResult::isDone),
                POOL_POLL_NANOS,
                2 * timeout.toNanos());
        return Map.copyOf(results);
    }

    public interface Work<T, R> {
        R on(T item) throws IOException;
    }

    /// Runs the work for all items at once, and fails if it fails for any.
    public <T, R> List<R> inParallel(List<T> items, Work<T, R> work) throws IOException {
        if (items.size() == 1) {
            return List.of(work.on(items.getFirst()));
        }
        var failure = new AtomicReference<>(new IOException("a test did not finish"));
        List<AsyncResult<R>> running = new ArrayList<>();
        for (T item : items) {
            running.add(
                    async(
                            () -> {
                                try {
                                    return work.on(item);
                                } catch (IOException e) {
                                    failure.set(e);
                                    return null;
                                }
                            }));
        }
        List<R> results = AsyncResult.collect(host, running, TEST_LIMIT);
        if (results.size() < items.size()) {
            throw Objects.requireNonNull(failure.get());
        }
        return results;
    }
}
