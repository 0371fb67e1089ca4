// SPDX-License-Identifier: Apache-2.0
package warren.linux.wireguard;

import com.code_intelligence.jazzer.junit.FuzzTest;
import warren.linux.netlink.NetlinkMessage;
import warren.linux.netlink.PayloadReader;
import warren.net.InterfaceConfig;
import warren.net.PeerConfig;
import warren.net.PeerState;

/// Whatever arrives as part of a dump is decoded or refused, and what is decoded can be configured.
/// The corpus is real kernel responses.
class WireguardFuzzTest {
    @FuzzTest
    void decodeNeverThrows(byte[] datagram) {
        StateCodec codec = new StateCodec();
        for (NetlinkMessage message : NetlinkMessage.parse(datagram).messages()) {
            PayloadReader payload = message.payload();
            codec.read(payload);
            if (payload.malformed() != null) {
                return;
            }
        }
        InterfaceConfig again = InterfaceConfig.unchanged();
        for (PeerState peer : codec.state().peers()) {
            PeerConfig config = PeerConfig.of(peer.publicKey()).withAllowedIps(peer.allowedIps());
            again =
                    again.withPeer(
                            peer.endpoint() == null
                                    ? config
                                    : config.withEndpoint(peer.endpoint()));
        }
        ConfigCodec.encode("wg0", again);
    }
}
