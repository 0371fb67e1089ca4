// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.Semaphore;
import warren.control.ErrorResponse;
import warren.control.RefusedException;

/// Reads each request's body before its handler runs. A parsed body can need thirty times its own
/// memory, so the size limit also applies to all running requests together, apart from the first
/// [#FREE_BYTES] of each. Only bytes that have arrived count, and no request waits for another.
/// Thread-safe.
public final class RequestBodies implements Filter {
    /// More than an ordinary request has, which is therefore never refused.
    private static final int FREE_BYTES = 8 << 10;

    /// In bytes. A larger request gets the status 413, and one that does not fit now gets 503.
    final int limit;

    private final Semaphore available;

    RequestBodies(int limit) {
        this.limit = limit;
        this.available = new Semaphore(limit);
    }

    /// A request's body, which may be empty.
    public static byte[] of(ServerRequest request) {
        return request.context().get(byte[].class).orElse(new byte[0]);
    }

    @Override
    public void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        if (!request.content().hasEntity()) {
            chain.proceed();
            return;
        }
        int taken = 0;
        try (InputStream in = request.content().inputStream()) {
            var body = new ByteArrayOutputStream();
            body.writeBytes(in.readNBytes(FREE_BYTES));
            for (byte[] part = in.readNBytes(FREE_BYTES);
                    part.length > 0;
                    part = in.readNBytes(FREE_BYTES)) {
                if (!available.tryAcquire(part.length)) {
                    refuse(response);
                    return;
                }
                taken += part.length;
                body.writeBytes(part);
            }
            request.context().register(body.toByteArray());
            chain.proceed();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            available.release(taken);
        }
    }

    private static void refuse(RoutingResponse response) {
        var busy = RefusedException.of("the agent is handling other large requests", "try again");
        JsonServer.send(response, 503, ErrorResponse.of(busy).json());
    }
}
