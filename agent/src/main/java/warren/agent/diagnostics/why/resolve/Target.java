// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import org.jspecify.annotations.Nullable;
import warren.cluster.node.Member;
import warren.net.IpAddress;

/// One end of a connection: a container, a device or a node.
///
/// @param node the member on which this end is; null for the local node
/// @param address null for a node as a source, and for a node's agent as a destination
/// @param isNode false for a container or a device
public record Target(
        String name,
        String nodeName,
        @Nullable Member node,
        @Nullable IpAddress address,
        boolean isNode) {
    /// The address of a container or device; null for a node.
    public @Nullable IpAddress workload() {
        return isNode ? null : address;
    }

    /// Whether no container is known at the address, which then stands in for the name.
    public boolean isNameless() {
        return address != null && name.equals(address.toString());
    }

    public Target at(IpAddress other) {
        return new Target(name, nodeName, node, other, isNode);
    }

    /// As in "web on host-a".
    public String title() {
        return isNode ? name : name + " on " + nodeName;
    }
}
