// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import warren.lab.WarrenNode;

/// Identifies sockets, so that a test can tell whether a process has reopened them.
public final class UdpSockets {
    private UdpSockets() {}

    /// The inodes of the IPv4 sockets on a port; empty if the port is not bound.
    public static String inodes(WarrenNode node, int port) {
        return node.machine().sh("ss -Hulne4 sport = " + port + " | grep -o 'ino:[0-9]*' | sort");
    }
}
