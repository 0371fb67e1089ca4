// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import warren.control.PeerCount;
import warren.control.Routes;
import warren.control.Status;

/// Reports the node's state after `init` or `join`. A warning never fails the command.
final class NodeWarnings {
    private NodeWarnings() {}

    /// Prints the problems of a new node, such as a tunnel that does not come up.
    static void print(Console console) {
        console.ask(Routes.STATUS).ifPresent(it -> it.diagnoses().forEach(console.errors()::print));
    }

    /// Says whether a member that repeated its join reaches any peer, and why not. Other problems
    /// are left out, because the remaining peers take seconds to answer after a reconnection.
    static void printConnections(Console console, boolean json) {
        Status status = console.ask(Routes.STATUS).orElse(null);
        PeerCount peers = status == null ? null : status.peers();
        if (status == null || peers == null) {
            return;
        }
        if (peers.connected() == 0 && peers.total() > 0) {
            console.warn("this node is not connected to any peer");
            status.diagnoses().forEach(console.errors()::print);
        } else if (!json) {
            console.out()
                    .println(
                            peers.total() == 0
                                    ? "This node has no peers."
                                    : "Connected peers: "
                                            + peers.connected()
                                            + " of "
                                            + peers.total()
                                            + ".");
        }
    }
}
