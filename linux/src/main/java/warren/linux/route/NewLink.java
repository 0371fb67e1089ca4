// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import org.jspecify.annotations.Nullable;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;

/// A link to be created, with its initial `settings`. Immutable.
public sealed interface NewLink {
    String name();

    LinkSettings settings();

    /// A kernel WireGuard link without keys or peers. `warren.linux.wireguard` configures it.
    record Wireguard(String name, LinkSettings settings) implements NewLink {
        public Wireguard {
            LinkSettings.requireName(name);
        }
    }

    /// A pair of links; the other end is `peer`.
    record Veth(String name, LinkSettings settings, Peer peer) implements NewLink {
        public Veth {
            LinkSettings.requireName(name);
        }
    }

    /// A VXLAN link without learning and without a default destination: FDB entries say where
    /// frames go. Over IPv4 its packets have no UDP checksum: some kernels send wrong ones if the
    /// inner checksum is offloaded to the NIC and the path has a NAT.
    ///
    /// @param vni 24 bits
    /// @param local source address of the outer packets; null lets the kernel choose
    /// @param underlay index of the link that carries its packets, or 0
    record Vxlan(
            String name,
            LinkSettings settings,
            int vni,
            int port,
            @Nullable IpAddress local,
            int underlay)
            implements NewLink {
        public Vxlan {
            LinkSettings.requireName(name);
            if (vni < 0 || vni > 0xffffff || port <= 0 || port > 0xffff) {
                throw new IllegalArgumentException("vni " + vni + " port " + port);
            }
        }
    }

    /// The other end of a veth pair. It starts down, since the kernel refuses to set it up before
    /// the first end exists: call `linkSet` in its namespace afterwards.
    ///
    /// @param mtu null for the kernel's choice: 1500, not the MTU of the first end
    /// @param namespace where it is created; null for the namespace of the first end
    record Peer(
            String name,
            @Nullable Integer mtu,
            @Nullable MacAddress address,
            @Nullable NetworkNamespace namespace) {
        public Peer {
            LinkSettings.requireName(name);
        }

        LinkSettings settings() {
            return new LinkSettings(mtu, null, null, address);
        }
    }
}
