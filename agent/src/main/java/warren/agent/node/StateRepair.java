// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import warren.agent.container.Container;
import warren.agent.host.Host;
import warren.agent.keys.KeyRotation;
import warren.agent.problem.ProblemCode;
import warren.agent.store.NodeFiles;
import warren.control.Finding;

/// Replaces lost state files that a node cannot load without, where that needs no decision by the
/// user, and reports a lost marker file.
final class StateRepair {
    private static final Logger LOG = System.getLogger(StateRepair.class.getName());

    private StateRepair() {}

    /// The identity key signs the node's record, so peers accept a new WireGuard key in it.
    static void run(Host host, NodeFiles files) throws IOException {
        if (files.lacksOnlyTunnelKey()) {
            files.saveTunnelKey(KeyRotation.generate(host.random()));
            LOG.log(
                    Level.WARNING,
                    "replaced the missing or damaged {0} with a new key",
                    files.directory().path(NodeFiles.TUNNEL_KEY));
        }
    }

    /// Without its marker the Docker driver is not served. Docker's containers stay connected, but
    /// cannot be restarted.
    static List<Finding> problems(NodeFiles files, List<Container> attached) {
        Path marker = files.directory().path(NodeFiles.DOCKER);
        // Only Docker attaches containers without identifying their namespace.
        if (attached.stream().noneMatch(it -> it.namespace() == null) || Files.exists(marker)) {
            return List.of();
        }
        return List.of(
                ProblemCode.STATE_MISSING
                        .of(
                                "Docker containers are attached, but " + marker + " is missing",
                                "enable Docker again")
                        .withCommand("warren docker enable"));
    }
}
