// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Discards echo requests.
class NoEchoes implements EchoOutbox {
    @Override
    public long echo(NodeId peer, int size, boolean toAgent) {
        return -1;
    }

    @Override
    public long ping(IpAddress to, int size) {
        return -1;
    }
}
