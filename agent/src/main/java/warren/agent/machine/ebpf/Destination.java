// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Family;
import warren.linux.route.MacAddress;
import warren.net.IpAddress;

/// How the fast path treats the addresses of one prefix. Immutable.
public sealed interface Destination {
    /// Packets from and to these addresses take the normal path.
    record Normal() implements Destination {}

    /// A container on this node.
    ///
    /// @param link the host's end of its veth pair
    /// @param first the lowest address of its network
    /// @param last the highest
    /// @param hasRule whether only the traffic in the [PermitTable] may take the fast path
    record Local(
            int link,
            int mtu,
            IpAddress first,
            IpAddress last,
            MacAddress mac,
            MacAddress hostMac,
            boolean hasRule)
            implements Destination {}

    /// Another node.
    ///
    /// @param tunnel the link on which its encrypted traffic arrives
    /// @param lan where it may also send by VXLAN; null if it may not
    /// @param sendsVxlan whether this node sends to it by VXLAN
    record Remote(int tunnel, int mtu, @Nullable Lan lan, boolean sendsVxlan)
            implements Destination {}

    /// The outer addresses and the inner Ethernet addresses of VXLAN packets to a peer.
    ///
    /// @param bridged whether the link is a bridge, or a VLAN or MACVLAN on top of one
    /// @param nextHop `remote`, or the gateway that leads there, which may have an IPv6 address
    record Lan(
            int link,
            boolean bridged,
            IpAddress nextHop,
            IpAddress local,
            IpAddress remote,
            MacAddress localMac,
            MacAddress remoteMac) {}

    /// As `struct destination` in the program.
    default byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(68).order(ByteOrder.LITTLE_ENDIAN);
        switch (this) {
            case Normal _ -> {}
            case Local local -> {
                out.putInt(1).putInt(local.link).putInt(local.mtu);
                out.putInt((int) local.first.low()).putInt((int) local.last.low());
                putMacs(out, local.mac, local.hostMac);
                out.put(64, (byte) (local.hasRule ? 1 : 0));
            }
            case Remote remote -> {
                Lan lan = remote.lan;
                out.putInt(lan != null && remote.sendsVxlan ? 3 : 2)
                        .putInt(remote.tunnel)
                        .putInt(remote.mtu);
                if (lan != null) {
                    out.position(20)
                            .putInt(lan.link)
                            .put(lan.local.toBytes())
                            .put(lan.remote.toBytes());
                    putMacs(out, lan.remoteMac, lan.localMac);
                    out.order(ByteOrder.LITTLE_ENDIAN)
                            .putInt(Family.of(lan.nextHop).number())
                            .put(lan.nextHop.toBytes())
                            .put(65, (byte) (lan.bridged ? 1 : 0));
                }
            }
        }
        return out.array();
    }

    private static void putMacs(ByteBuffer out, MacAddress to, MacAddress from) {
        out.position(32).order(ByteOrder.BIG_ENDIAN);
        for (MacAddress mac : List.of(to, from)) {
            out.putShort((short) (mac.bits() >>> 32)).putInt((int) mac.bits());
        }
    }
}
