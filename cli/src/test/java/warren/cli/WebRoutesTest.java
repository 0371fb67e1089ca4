// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.cli.web.WebServer;
import warren.control.AgentClient;
import warren.control.ConnectionReport;
import warren.control.ContainerRule;
import warren.control.ErrorResponse;
import warren.control.Message;
import warren.control.MissingNode;
import warren.control.RefusedException;

/// What `warren web` passes on from the agent to the page.
final class WebRoutesTest extends FakeAgentFixture {
    @Test
    void passesOnConnectionsAndRules() throws IOException {
        var silent = new MissingNode("beta", "2", MissingNode.Reason.SILENT);
        String report = new ConnectionReport(List.of(), List.of(silent)).jsonText();
        String rules =
                Message.jsonText(List.of(new ContainerRule("2", "10.100.0.3", "web", List.of())));
        agent.answer("/v1/connections", 200, report);
        agent.answer("/v1/rules", 200, rules);
        assertEquals(report, get("api/connections", 200));
        assertEquals(rules, get("api/rules", 200));
    }

    @Test
    void passesOnARefusal() throws IOException {
        var refusal = RefusedException.of("this node is a worker", "run this command on an admin");
        agent.answer("/v1/connections", 409, ErrorResponse.of(refusal).jsonText());
        assertEquals(refusal.getMessage(), get("api/connections", 502).strip());
    }

    private String get(String path, int status) throws IOException {
        try (var server = new WebServer(new AgentClient(socket), null, 0)) {
            var http =
                    (HttpURLConnection)
                            URI.create(server.url() + path).toURL().openConnection(Proxy.NO_PROXY);
            assertEquals(status, http.getResponseCode());
            try (InputStream in = status == 200 ? http.getInputStream() : http.getErrorStream()) {
                return new String(in.readAllBytes(), UTF_8);
            }
        }
    }
}
