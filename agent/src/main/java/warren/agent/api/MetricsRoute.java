// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;
import java.io.OutputStream;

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
            body.writeTo(out);
        }
    }
}
