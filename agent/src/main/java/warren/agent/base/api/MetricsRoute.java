// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.api;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Answers `GET /metrics`.
public record MetricsRoute(Source source) implements Handler {
    /// Collects metrics in the Prometheus text format.
    public interface Source {
        Body metrics() throws IOException;
    }

    /// Streamed, because the text for 1000 peers takes a megabyte.
    public interface Body {
        void writeTo(OutputStream out) throws IOException;
    }

    @Override
    public void handle(ServerRequest request, ServerResponse response) throws IOException {
        Body body = source.metrics();
        response.header(HeaderNames.CONTENT_TYPE, PrometheusTextFormatWriter.CONTENT_TYPE)
                .header(HeaderValues.CONNECTION_CLOSE);
        try (OutputStream out = response.outputStream()) {
            writeOnPlatformThread(body, out);
        }
        ((RoutingResponse) response).commit(); // sends the last chunk
        throw new CloseConnectionException("answered"); // the header alone does not close it
    }

    /// On a virtual thread, the JDK grows the client's `BufferedWriter` by one write at a time,
    /// which allocates about 10 MB per writer.
    private static void writeOnPlatformThread(Body body, OutputStream out) throws IOException {
        FutureTask<Boolean> task =
                new FutureTask<>(
                        () -> {
                            body.writeTo(out);
                            return true;
                        });
        Thread.ofPlatform().name("metrics").daemon().start(task);
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new IOException("cannot write metrics", e.getCause());
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
