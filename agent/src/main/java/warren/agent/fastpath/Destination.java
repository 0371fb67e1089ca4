// SPDX-License-Identifier: Apache-2.0
package warren.agent.fastpath;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
    record Local(
            int link, int mtu, IpAddress first, IpAddress last, MacAddress mac, MacAddress hostMac)
            implements Destination {}

    /// Another node.
    ///
    /// @param tunnel the link on which its encrypted traffic arrives
    /// @param lan where it may also send by VXLAN; null if it may not
    /// @param sendsVxlan whether this node sends to it by VXLAN
    record Remote(int tunnel, int mtu, @Nullable Lan lan, boolean sendsVxlan)
            implements Destination {}

    /// The outer addresses and the inner Ethernet addresses of VXLAN packets to a peer.
    record Lan(
            int link,
            IpAddress local,
            IpAddress remote,
            MacAddress localMac,
            MacAddress remoteMac) {}

    /// As `struct destination` in the program.
    default byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(44).order(ByteOrder.LITTLE_ENDIAN);
        switch (this) {
            case Normal _ -> {}
            case Local local -> {
                out.putInt(1).putInt(local.link).putInt(local.mtu);
                out.putInt((int) local.first.low()).putInt((int) local.last.low());
                putMacs(out, local.mac, local.hostMac);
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
