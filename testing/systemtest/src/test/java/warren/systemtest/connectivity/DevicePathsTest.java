// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.DeviceRequest;
import warren.lab.AgentCalls;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.Laptop;
import warren.lab.Nat;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Devices across a relay, and with the previous release at either end.
@Tag("root")
@Tag("long")
@Tag("docker")
final class DevicePathsTest {
    private static final String[] SERVER = {
        "/usr/bin/busybox", "httpd", "-f", "-p", "80", "-h", "/usr/bin"
    };

    private static String add(WarrenNode gateway) {
        return gateway.ask(
                        agent ->
                                agent.addDevice(
                                        new DeviceRequest("laptop", null, null, null, false, null)))
                .configuration();
    }

    /// The gateway's NAT admits nothing, so the laptop is on its LAN.
    @Test
    void aLargeTransferCrossesARelayedPath() {
        try (Lan internet = new Lan();
                Lan left = new Lan(1);
                Lan right = new Lan(2)) {
            WarrenNode hub = Dist.node(internet, "hub", 1);
            WarrenNode gateway = Dist.node(left, "gateway", 2);
            WarrenNode other = Dist.node(right, "other", 2);
            Laptop laptop = new Laptop(left.machine("laptop", 3));
            Nat.SYMMETRIC.between(left, internet, 11);
            Nat.SYMMETRIC.between(right, internet, 12);
            hub.init();
            gateway.join(hub);
            other.join(hub);
            Docker docker = start(other);
            laptop.up(add(gateway));

            assertDownloads(laptop, docker);
            assertTrue(
                    gateway.ask(AgentCalls::peers).stream()
                            .anyMatch(it -> it.path().equals("relayed by hub")));
        }
    }

    private static Docker start(WarrenNode node) {
        Docker docker = new Docker(node.machine());
        docker.start();
        node.warren("docker", "enable").orFail();
        docker.run("db", List.of("--network", "warren"), SERVER);
        return docker;
    }

    private static void assertDownloads(Laptop laptop, Docker docker) {
        laptop.awaitPing("db.warren.internal");
        assertEquals(
                docker.sh("db", "sha256sum </usr/bin/perl"),
                laptop.machine()
                        .sh(
                                "curl -sS --noproxy '*' --max-time 120 http://db.warren.internal/perl | sha256sum")
                        .strip());
    }
}
