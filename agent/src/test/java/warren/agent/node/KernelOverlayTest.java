// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import warren.lab.Machine;
import warren.lab.WarrenNode;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The production default from end to end: two unconfigured nodes on a kernel with WireGuard.
/// Every `./dev test` runs this under emulation, so further scenarios belong in [KernelNodesTest].
@Tag("kernel")
class KernelOverlayTest {
    private static final int PING_BYTES = 20_000;

    @RegisterExtension final KernelPair pair = new KernelPair();

    @Test
    void containersCommunicateOverKernelWireGuardByDefault() throws IOException {
        WarrenNode alpha = pair.alpha();
        WarrenNode beta = pair.beta();
        alpha.container("ca", "10.100.0.2");
        beta.container("cb", "10.100.0.3");
        alpha.awaitPing("ca", "10.100.0.3");

        long before = alpha.control().peers().getFirst().rxBytes();
        beta.inContainer("cb", "ping", "-c1", "-w60", "-s" + PING_BYTES, "10.100.0.2").orFail();
        alpha.await(
                "the tunnel has counted the ping",
                agent -> agent.peers().getFirst().rxBytes() >= before + PING_BYTES);

        beta.await("the fast path is on", agent -> agent.fastPath().containers() == 1);

        String routedBefore = beta.machine().sh(Machine.COUNT_FORWARDED);
        alpha.assertReaches("ca", "10.100.0.3");
        assertEquals(
                routedBefore,
                beta.machine().sh(Machine.COUNT_FORWARDED),
                "packets on the normal path");
        assertUnusedAddressIsRefused(alpha, beta);

        for (WarrenNode node : List.of(alpha, beta)) {
            assertEquals("kernel", node.control().status().node().tunnel());
            assertTrue(node.machine().sh("ip -j link show type wireguard").contains("\"wg0\""));
            node.awaitHealthy();
            assertEquals("active for 1 container", node.control().fastPath().summary());
        }

        beta.container("db", "10.100.0.4", "ca, cb:80-90");
        alpha.awaitPing("ca", "10.100.0.4");
        assertFalse(beta.reaches("cb", "10.100.0.4"), "the access rule refuses it");
        assertTrafficIsListed(alpha, beta);
    }

    /// Depends on the kernel's conntrack tables, and on its sets with a rate limit.
    private static void assertTrafficIsListed(WarrenNode alpha, WarrenNode beta) {
        alpha.inContainer("ca", "bash", "-c", "echo >/dev/udp/10.100.0.4/514").orFail();
        beta.inContainer("cb", "bash", "-c", "echo >/dev/udp/10.100.0.4/515").orFail();

        String list = alpha.warren("connections", "db").orFail().out().replaceAll(" +", " ");

        assertTrue(list.contains("ca db warren 514/udp 1 29 B\n"), list);
        assertTrue(list.contains("cb db warren 515/udp refused"), list);
    }

    /// Without the reset from nftables, the error would be "No route to host".
    private static void assertUnusedAddressIsRefused(WarrenNode client, WarrenNode owner)
            throws IOException {
        IpAddress block =
                owner.control().status().node().blocks().stream()
                        .map(IpPrefix::parse)
                        .filter(it -> !it.isSingle())
                        .findFirst()
                        .orElseThrow()
                        .address();
        String connect = "</dev/tcp/" + IpAddress.v4((int) block.low() + 9) + "/80";
        String error = client.inContainer("ca", "env", "LC_ALL=C", "bash", "-c", connect).err();
        assertTrue(error.contains("Connection refused"), error);
    }
}
