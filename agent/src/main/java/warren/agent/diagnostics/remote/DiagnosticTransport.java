// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.remote;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import warren.agent.diagnostics.remote.RequestQueue.RequestId;
import warren.agent.machine.host.AgentSocket;
import warren.agent.machine.host.DiagnosticDatagram;
import warren.agent.machine.host.Host;
import warren.cluster.node.BoundedMap;
import warren.cluster.policy.WorkerPolicy;
import warren.control.MemberQuestion;
import warren.net.IpAddress;

/// Exchanges requests and responses with other members' agents, over UDP inside the tunnel.
/// Thread-safe.
public final class DiagnosticTransport {
    private static final Logger LOG = System.getLogger(DiagnosticTransport.class.getName());

    /// Bounds the memory of waiting requests. No agent sends a longer request, except for an echo.
    private static final int MAX_REQUEST_LENGTH = 16_384;

    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(350);

    /// Handles requests. Called on any thread; may block, except for an echo request.
    public interface Handler {
        /// @return null to send no response
        byte @Nullable [] handle(IpAddress from, byte[] request) throws IOException;
    }

    private final Host host;

    private final Handler handler;
    private final AtomicLong numbers;
    private final Map<RequestId, byte[]> responses = new ConcurrentHashMap<>();

    /// Slow kinds of requests have their own queues, so that they cannot starve the others. A `why`
    /// waits for requests to other nodes, and a `side` waits for pings.
    private final RequestQueue whyRequests;

    private final RequestQueue sideRequests;
    private final RequestQueue otherRequests;

    /// The latest responses. On a slow or lossy path, copies of a request still arrive after it
    /// was handled, and must not repeat its tests.
    private final Map<RequestId, byte[]> sent = Collections.synchronizedMap(BoundedMap.byAge(64));

    /// When the latest response of each member arrived, even if its request had timed out.
    private final Map<IpAddress, Long> answeredNanos =
            Collections.synchronizedMap(BoundedMap.byAge(1024));

    private final AgentSocket socket;

    public DiagnosticTransport(Host host, AgentSocket socket, Handler handler) {
        this.host = host;
        this.socket = socket;
        this.handler = handler;
        this.numbers = new AtomicLong(host.random().nextLong());
        this.whyRequests = new RequestQueue(host);
        this.sideRequests = new RequestQueue(host);
        this.otherRequests = new RequestQueue(host);
        socket.subscribe(
                it ->
                        DiagnosticDatagram.isResponse(it) || DiagnosticDatagram.isRequest(it)
                                ? it
                                : null,
                it ->
                        DiagnosticDatagram.isResponse(it)
                                ? WorkerPolicy.Input.RESPONSE
                                : WorkerPolicy.Input.REQUEST,
                (sender, datagram) -> receive(sender.address(), datagram));
    }

    /// Sends a request, and repeats it until the response arrives. Blocks the calling thread.
    ///
    /// @param timeout counted from the first attempt; it is read again before each repetition
    /// @return null if no response arrived in time
    byte @Nullable [] request(IpAddress member, byte[] request, Supplier<Duration> timeout) {
        RequestId id = new RequestId(member, numbers.getAndIncrement());
        byte[] datagram = DiagnosticDatagram.request(id.number(), request);
        long startNanos = host.nanoTime();
        responses.put(id, new byte[0]);
        BooleanSupplier answered = () -> Objects.requireNonNull(responses.get(id)).length > 0;
        long leftNanos = timeout.get().toNanos();
        while (leftNanos > 0
                && !answered.getAsBoolean()
                && !Thread.currentThread().isInterrupted()) {
            socket.send(member, datagram);
            long elapsedNanos = host.nanoTime() - startNanos;
            // Frequent repetitions would add to the load of an agent that is already late.
            long repeatNanos = Math.clamp(elapsedNanos / 4, REPEAT_NANOS, 4 * REPEAT_NANOS);
            host.await(
                    answered,
                    AsyncResult.pollNanos(elapsedNanos),
                    Math.min(leftNanos, repeatNanos));
            leftNanos = startNanos + timeout.get().toNanos() - host.nanoTime();
        }
        byte[] response = responses.remove(id);
        return response == null || response.length == 0 ? null : response;
    }

    /// Whether a member has answered any request since a time, which shows that its agent runs.
    boolean hasAnsweredSince(IpAddress member, long sinceNanos) {
        Long last = answeredNanos.get(member);
        return last != null && last - sinceNanos > 0;
    }

    /// Sends one echo request, whose response only [#hasAnsweredSince] notices.
    void sendEcho(IpAddress member) {
        socket.send(
                member,
                DiagnosticDatagram.request(numbers.getAndIncrement(), DiagnosticDatagram.echo(0)));
    }

    private void receive(IpAddress from, byte[] datagram) {
        boolean response = DiagnosticDatagram.isResponse(datagram);

        RequestId id = new RequestId(from, DiagnosticDatagram.number(datagram));
        byte[] content = DiagnosticDatagram.json(datagram);
        byte[] earlier = sent.get(id);
        if (response) {
            answeredNanos.put(from, host.nanoTime());
            responses.computeIfPresent(id, (_, _) -> content);
        } else if (DiagnosticDatagram.isEcho(content)) {
            // The limits do not apply, because the sender would count a dropped echo request as
            // packet loss or as a firewall.
            respond(id, content);
        } else if (earlier != null) {
            socket.send(from, earlier);
        } else if (content.length <= MAX_REQUEST_LENGTH) {
            queueFor(content).submit(id, () -> respond(id, content));
        }
    }

    private RequestQueue queueFor(byte[] request) {
        if (DiagnosticDatagram.asks(request, MemberQuestion.Ask.WHY)) {
            return whyRequests;
        }
        return DiagnosticDatagram.asks(request, MemberQuestion.Ask.SIDE)
                ? sideRequests
                : otherRequests;
    }

    private void respond(RequestId id, byte[] request) {
        try {
            byte[] response = handler.handle(id.peer(), request);
            if (response != null) {
                byte[] datagram = DiagnosticDatagram.response(id.number(), response);
                if (!DiagnosticDatagram.isEcho(request)) {
                    sent.put(id, datagram);
                }
                socket.send(id.peer(), datagram);
            }
        } catch (IOException e) {
            LOG.log(
                    Level.DEBUG,
                    "diagnostic request failed from={0} reason={1}",
                    id.peer(),
                    e.getMessage());
        }
    }
}
