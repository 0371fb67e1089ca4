// SPDX-License-Identifier: Apache-2.0
package warren.cluster.store;

import java.util.List;
import warren.cluster.node.HostPort;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeId;
import warren.net.IpPrefix;

/// A member that is known only from format 1 state. Its old record cannot be converted, because
/// only the member itself can sign a new one.
///
/// @param joinAddresses where the member accepts join exchanges
/// @param claims the overlay addresses that the member owned
/// @param vouched whether the member may get the newest secret by proving an older one
public record PendingPeer(
        IdentityKey identity,
        String name,
        List<HostPort> joinAddresses,
        List<IpPrefix> claims,
        boolean vouched) {
    public PendingPeer {
        joinAddresses = List.copyOf(joinAddresses);
        claims = List.copyOf(claims);
    }

    public NodeId id() {
        return identity.id();
    }

    public PendingPeer withVouched(boolean value) {
        return new PendingPeer(identity, name, joinAddresses, claims, value);
    }
}
