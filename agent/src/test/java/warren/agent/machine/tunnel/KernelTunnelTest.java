// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.errno.Errno;
import warren.linux.netlink.NetlinkException;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.NewLink;
import warren.linux.route.Rtnetlink;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PeerConfig;
import warren.net.PublicKey;

/// The contract against the kernel's WireGuard, in a guest of the test's own: see `./dev kernel`.
@Tag("kernel")
@Tag("long")
class KernelTunnelTest extends TunnelContract {
    private static final String NAME = "wagk0";

    private final KernelTunnel tunnel = open();

    private static KernelTunnel open() {
        try {
            return KernelTunnel.open(NAME);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    Tunnel tunnel() {
        return tunnel;
    }

    @Test
    void aTrialLeavesNothing() throws IOException {
        tunnel.checkSupport();
        try (Rtnetlink rtnetlink = Rtnetlink.open()) {
            assertTrue(rtnetlink.links().stream().noneMatch(Snapshot::isOurs));
        }
    }

    /// More peers than fit one request, or one datagram of the response.
    @Test
    void aThousandPeersAreAppliedAndRead() throws IOException {
        tunnel.ensure();
        List<PeerConfig> peers = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            peers.add(peer(i, List.of(IpPrefix.of(IpAddress.v4(10 << 24 | i)))));
        }
        List<IpPrefix> many = new ArrayList<>();
        for (int i = 0; i < 3000; i++) {
            many.add(IpPrefix.of(IpAddress.v4(11 << 24 | i)));
        }
        peers.add(peer(1000, many));
        tunnel.apply(InterfaceConfig.unchanged().withPeers(peers));
        InterfaceState state = tunnel.state();
        for (PeerConfig peer : peers) {
            assertEquals(
                    peer.allowedIps().added(),
                    state.peer(peer.publicKey()).orElseThrow().allowedIps().stream()
                            .sorted()
                            .toList());
        }
    }

    private static PeerConfig peer(int number, List<IpPrefix> allowed) {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) 1);
        key[0] = (byte) number;
        key[1] = (byte) (number >>> 8);
        return PeerConfig.of(new PublicKey(key)).withAllowedIps(allowed);
    }

    @Test
    void reportsAPortConflictAtOnce() throws IOException {
        tunnel.ensure();
        KernelTunnel other = KernelTunnel.open("wagk1");
        other.ensure();
        try {
            other.apply(InterfaceConfig.unchanged().withListenPort(51898));
            NetlinkException refusal =
                    assertThrows(
                            NetlinkException.class,
                            () -> tunnel.apply(InterfaceConfig.unchanged().withListenPort(51898)));
            assertEquals(Errno.EADDRINUSE, refusal.errno());
        } finally {
            other.remove();
        }
    }

    @Test
    void keepsAForeignDevice() throws IOException {
        try (Rtnetlink rtnetlink = Rtnetlink.open()) {
            Link link = rtnetlink.linkAdd(new NewLink.Wireguard(NAME, LinkSettings.NONE));
            tunnel.remove();
            assertEquals(link, rtnetlink.link(NAME));
            rtnetlink.linkSet(link.index(), NodeNetwork.marked());
        }
    }
}
