// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// The response to `init` and `join`: this node's new membership.
///
/// @param cluster the cluster's id in hex
/// @param network the overlay network in CIDR notation
/// @param name the node's name
/// @param id the node's id in hex
/// @param address the node's address in the tunnel
/// @param alreadyMember whether `join` found the node in that cluster and at most reconnected it
/// @param peersUnreached whether `leave` reached none of the node's peers
/// @param worker null for an admin
public record Membership(
        String cluster,
        String network,
        String name,
        String id,
        String address,
        boolean alreadyMember,
        boolean peersUnreached,
        @Nullable WorkerRights worker)
        implements Message {
    public Membership(String cluster, String network, String name, String id, String address) {
        this(cluster, network, name, id, address, false, false, null);
    }

    public Membership withAlreadyMember() {
        return new Membership(cluster, network, name, id, address, true, peersUnreached, worker);
    }

    public Membership withPeersUnreached() {
        return new Membership(cluster, network, name, id, address, alreadyMember, true, worker);
    }
}
