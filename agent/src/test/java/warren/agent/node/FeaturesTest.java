// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.api.RouteTable;
import warren.cluster.node.FastCurves;
import warren.control.Routes;

@ExtendWith(FastCurves.class)
class FeaturesTest {
    @Test
    void eachRouteIsHandledByAFeatureOrByTheDaemon(
            @TempDir(factory = Agents.InMemory.class) Path directory) throws IOException {
        try (Agents agents = new Agents(directory, 1)) {
            RouteTable registered =
                    agents.init("a").daemon().running().components().registry.routes();
            assertEquals(
                    List.of(
                            "/v1/init",
                            "/v1/join",
                            "/v1/join/ephemeral",
                            "/v1/init/secret",
                            "/v1/init/secret/expiring",
                            "/v1/join/secret",
                            "/v1/leave",
                            "/v1/version",
                            "/v1/config",
                            "/v1/status",
                            "/v1/doctor",
                            "/v1/init/if-needed",
                            "/v1/join/if-needed",
                            "/v1/leave/if-needed"),
                    Routes.all().stream()
                            .filter(it -> !registered.has(it))
                            .map(it -> it.path())
                            .toList());
        }
    }
}
