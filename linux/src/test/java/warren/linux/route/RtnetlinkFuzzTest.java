// SPDX-License-Identifier: Apache-2.0
package warren.linux.route;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.linux.netlink.NetlinkMessage;

/// Any datagram from the kernel is decoded or refused, and a decoded object can be written again.
/// The corpus consists of the kernel's own responses.
class RtnetlinkFuzzTest {
    @FuzzTest
    void decodeNeverThrows(byte[] datagram) {
        for (var message : NetlinkMessage.parse(datagram).messages()) {
            var event = NetworkMonitor.decode(message);
            if (event != null) {
                writeAgain(event);
            }
        }
    }

    private static void writeAgain(NetworkEvent event) {
        switch (event) {
            case NetworkEvent.AddressChanged(var address) -> AddressCodec.encode(address);
            case NetworkEvent.RouteChanged(var route) when route.type() != Route.Type.OTHER ->
                    RouteCodec.encode(route);
            case NetworkEvent.NeighbourChanged(var neighbour)
                    when neighbour.state() != Neighbour.State.OTHER ->
                    NeighbourCodec.encode(neighbour);
            default -> {}
        }
    }
}
