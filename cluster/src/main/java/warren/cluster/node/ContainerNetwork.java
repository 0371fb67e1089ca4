// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// A network that containers are on: the common one of a cluster, or an isolated one, whose
/// containers reach only each other. Immutable.
///
/// @param overlay the cluster's overlay network
/// @param number 0 for the common network; isolated ones count from 1
public record ContainerNetwork(OverlayNetwork overlay, int number) {
    public boolean isCommon() {
        return number == 0;
    }

    /// This network's IPv4 prefix; the common network's prefix contains the isolated networks.
    public IpPrefix prefix() {
        return isCommon() ? overlay.prefix() : overlay.isolated(number);
    }

    /// This network's IPv4 and IPv6 prefixes.
    public List<IpPrefix> prefixes(ClusterId cluster) {
        return List.of(
                prefix(),
                isCommon()
                        ? NodeAddress.containers(cluster)
                        : NodeAddress.container(cluster, prefix()));
    }

    /// The number of IPv4 addresses in this network, excluding any range reserved for
    /// isolated networks.
    public long size() {
        IpPrefix setAside = setAside();
        return prefix().size() - (setAside == null ? 0 : setAside.size());
    }

    /// The part of its prefix that is reserved for isolated networks; null if there is none.
    public @Nullable IpPrefix setAside() {
        return isCommon() ? overlay.separate() : null;
    }

    /// The prefix length of the largest block that a node claims in this network.
    public int blockLength() {
        return OverlayNetwork.blockLength(prefix().length());
    }

    /// Whether a container may have this address: it is on this network, and neither its first
    /// address nor its last (broadcast).
    public boolean isUsable(IpAddress address) {
        return prefix().contains(address)
                && overlay.around(address).equals(this)
                && !address.equals(prefix().address())
                && !address.equals(prefix().last());
    }

    /// The address request for a container on this network: a specific address, or the prefix of an
    /// isolated network; null for any address of the common one.
    ///
    /// @throws IllegalArgumentException if the address is on another network
    public @Nullable IpPrefix wish(@Nullable IpAddress address) {
        if (address == null) {
            return isCommon() ? null : prefix();
        }
        if (!overlay.around(address).equals(this)) {
            throw new IllegalArgumentException(
                    "%s is in the network %s, not in %s"
                            .formatted(address, overlay.around(address), this));
        }
        return IpPrefix.of(address);
    }

    @Override
    public String toString() {
        return prefix().toString();
    }
}
