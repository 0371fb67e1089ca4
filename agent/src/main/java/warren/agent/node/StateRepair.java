// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import warren.agent.host.Host;
import warren.agent.reconcile.KeyRotation;
import warren.agent.store.NodeFiles;

/// Replaces lost state files that a node cannot load without, where that needs no decision by the
/// user.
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
}
