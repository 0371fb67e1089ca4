// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// What `warren addresses` shows: which node owns which part of the overlay network.
///
/// @param network the IPv4 network in CIDR notation
/// @param network6 the prefix that contains all container IPv6 addresses
/// @param size how many IPv4 addresses the network has, excluding isolated networks
/// @param claimed how many of these belong to some node
/// @param free how many belong to none
/// @param owners every node that has not left, this one first
/// @param conflicts containers of this node that are cut off, because another node has their
///     address
public record AddressReport(
        String network,
        String network6,
        long size,
        long claimed,
        long free,
        List<AddressOwner> owners,
        List<AddressConflict> conflicts)
        implements Message {
    public AddressReport(
            String network,
            String network6,
            long size,
            long claimed,
            List<AddressOwner> owners,
            List<AddressConflict> conflicts) {
        this(network, network6, size, claimed, size - claimed, owners, conflicts);
    }

    public AddressReport {
        owners = List.copyOf(owners);
        conflicts = List.copyOf(conflicts);
    }
}
