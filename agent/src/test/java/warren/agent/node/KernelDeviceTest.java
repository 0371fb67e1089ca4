// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.lab.AgentCalls;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Nat;
import warren.lab.WarrenNode;

/// A device and its gateway with the kernel's WireGuard. The gateway has no container.
@Tag("kernel")
@Tag("long")
class KernelDeviceTest {
    @RegisterExtension final KernelPair pair = new KernelPair();

    @Test
    void aLaptopBehindNatReachesAContainerByNameUntilItIsRemoved() {
        try (Lan home = new Lan(1)) {
            WarrenNode gateway = pair.alpha();
            WarrenNode other = pair.beta();
            Laptop laptop = new Laptop(home.machine("laptop", 2));
            Nat.PORT_RESTRICTED.between(home, pair.lan(), 11);
            other.container("db", null);
            gateway.ask(
                    agent ->
                            agent.addDevice(
                                    new DeviceRequest("phone", null, null, null, false, null)));
            laptop.up(
                    gateway.ask(
                                    agent ->
                                            agent.addDevice(
                                                    new DeviceRequest(
                                                            "laptop", null, null, null, false,
                                                            86_400L)))
                            .configuration());

            laptop.awaitPing("db.warren.internal");
            assertTrue(laptop.machine().sh("ip -d link show warren").contains("wireguard"));
            assertTrue(gateway.machine().sh("ip -d link show wrdev").contains("wireguard"));
            assertTrue(gateway.ask(AgentCalls::devices).getFirst().rxBytes() > 0);

            // Without keepalives or unanswered data, the laptop never starts a handshake.
            laptop.machine()
                    .sh("wg set warren peer $(wg show warren peers) persistent-keepalive 0");
            gateway.stopAgent("TERM");
            gateway.machine().sh("ip link delete wrdev");
            gateway.startAgent();
            gateway.await(
                    "the gateway reconnects",
                    agent -> agent.devices().getFirst().lastHandshakeSeconds() != null);

            String address = other.ask(AgentCalls::status).containers().getFirst().address();

            gateway.ask(agent -> agent.removeDevice(new DeviceRef("laptop")));
            assertFalse(laptop.reaches(address));
            gateway.ask(agent -> agent.removeDevice(new DeviceRef("phone")));
            assertFalse(gateway.machine().succeeds("ip", "link", "show", "wrdev"));
        }
    }
}
