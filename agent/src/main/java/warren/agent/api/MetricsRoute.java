// SPDX-License-Identifier: Apache-2.0
package warren.agent.api;

import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.IOException;

/// Answers `GET /metrics`.
public record MetricsRoute(Source source) implements Handler {
    /// Collects metrics in the Prometheus text format.
    public interface Source {
        byte[] metrics() throws IOException;
    }

    @Override
    public void handle(ServerRequest request, ServerResponse response) throws IOException {
        byte[] text = source.metrics();
        response.header(HeaderNames.CONTENT_TYPE, PrometheusTextFormatWriter.CONTENT_TYPE)
                .header(HeaderValues.CONNECTION_CLOSE)
                .send(text);
        throw new CloseConnectionException("answered");
    }
}
