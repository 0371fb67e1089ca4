// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import warren.cluster.node.NodeId;

/// Something that a member sent and this release cannot parse.
///
/// @param author the node that wrote it; differs from `sender` for a forwarded record
public record Unreadable(NodeId sender, Kind kind, NodeId author) {
    public enum Kind {
        DATAGRAM,
        RECORD
    }
}
