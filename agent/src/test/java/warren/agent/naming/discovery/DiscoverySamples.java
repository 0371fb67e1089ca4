// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import warren.agent.machine.container.Readiness;
import warren.control.Diagnosis;

/// Examples of the problems that this package reports.
public final class DiscoverySamples {
    private DiscoverySamples() {}

    public static List<Diagnosis> all() {
        Path socket = Path.of("/run/warren/discovery/docker.sock");
        return List.of(
                DiscoveryServer.socketIsDirectory(socket),
                DiscoveryServer.cannotListen(socket, new IOException("Read-only file system")),
                DiscoveryProblems.stale(
                        List.of(DiscoveryApiTest.container(2, "web", Readiness.READY, Map.of()))),
                DiscoveryProblems.incomplete(List.of("host-b"), false),
                DiscoveryProblems.notSharedByWorker("vps", List.of("blog")),
                DiscoveryProblems.incomplete(List.of("host-b"), true));
    }
}
