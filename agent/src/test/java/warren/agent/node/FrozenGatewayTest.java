// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.base.store.StateSamples;
import warren.cluster.node.FastCurves;
import warren.control.DeviceStatus;
import warren.control.Routes;
import warren.net.WebSocketUrl;

/// An agent starts from an earlier release's state, and uses the files that 110ed4d3 lacks.
@ExtendWith(FastCurves.class)
@ParameterizedClass
@ValueSource(strings = {"44c7da73", "542508b9", "82335dca"})
final class FrozenGatewayTest {
    @Parameter String release;

    @AutoClose private Agents agents;
    private Agents.Agent agent;

    @BeforeEach
    void start(@TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        agents = new Agents(directory, 1);
        agent = agents.new Agent("gateway");
        Instant recorded = Instant.parse(reported("/time"));
        agent.host().setClock(Duration.between(agent.host().instant(), recorded).toSeconds());
        StateSamples.copy(gateway(), directory.resolve("gateway"));
        agent.configure("websocket = 443\n");
        agents.pass(Duration.ofSeconds(5));
    }

    @Test
    void listsTheSameDevices() throws IOException {
        List<DeviceStatus> devices = agent.daemon().call(Routes.DEVICES);
        assertEquals(2, devices.size());
        for (int i = 0; i < devices.size(); i++) {
            JsonNode device = JsonMapper.shared().readTree(devices.get(i).json());
            for (String field : List.of("name", "address", "network", "publicKey", "expires")) {
                assertEquals(
                        StateSamples.status(gateway(), "/devices/" + i + "/" + field),
                        device.get(field),
                        field);
            }
        }
    }

    /// Invitations contain the fingerprint, so a new certificate would invalidate them.
    @Test
    void keepsItsCertificate() throws IOException {
        assertEquals(
                WebSocketUrl.parse(reported("/entryPoint")).fingerprint(),
                WebSocketUrl.parse(agent.daemon().call(Routes.WEBSOCKET).url()).fingerprint());
    }

    private String reported(String pointer) {
        return StateSamples.status(gateway(), pointer).stringValue();
    }

    private String gateway() {
        return release + "/gateway";
    }
}
