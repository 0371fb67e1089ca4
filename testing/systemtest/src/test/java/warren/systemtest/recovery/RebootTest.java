// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.recovery;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// All machines lose power at once, and Docker restarts its containers. Each has a static address
/// that was never released.
@Tag("root")
@Tag("long")
@Tag("docker")
final class RebootTest {
    private static final List<String> ADDRESSES = List.of("10.100.7.7", "10.100.7.8");

    @AutoClose private final Lan lan = new Lan();
    private final WarrenNode a = Dist.node(lan, "a", 1);
    private final WarrenNode b = Dist.node(lan, "b", 2);
    private final Docker onA = new Docker(a.machine());
    private final Docker onB = new Docker(b.machine());

    @BeforeEach
    void aContainerOnEachNodeBeforeTheReboot() {
        onA.start();
        onB.start();
        a.init();
        b.join(a);
        a.warren("docker", "enable").orFail();
        b.warren("docker", "enable").orFail();
        run(onA, ADDRESSES.getFirst());
        run(onB, ADDRESSES.getLast());
        awaitBoth();
        a.machine().reboot();
        b.machine().reboot();
    }

    private static void run(Docker docker, String address) {
        docker.run(
                "web",
                List.of("--network=warren", "--restart=always", "--ip=" + address),
                "/usr/bin/sleep",
                "1000");
    }

    private void awaitBoth() {
        for (Docker docker : List.of(onA, onB)) {
            for (String address : ADDRESSES) {
                Await.until(
                        "each container reaches " + address,
                        Await.TIMEOUT,
                        () ->
                                docker.exec("web", "/usr/bin/ping", "-c1", "-W1", address).exit()
                                        == 0,
                        () -> a.log() + b.log());
            }
        }
    }

    /// The start order that the systemd unit sets.
    @Test
    void containersRecoverIfAgentStartsFirst() {
        a.startAgent();
        onA.start();
        b.startAgent();
        onB.start();
        awaitBoth();
    }

    /// Docker gives up on the containers after half a minute, and the agent starts them.
    @Test
    void containersRecoverIfDockerStartsFirst() {
        onA.start();
        a.startAgent();
        b.startAgent();
        onB.start();
        awaitBoth();
    }
}
