// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.connectivity;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;
import warren.lab.Office;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;
import warren.systemtest.Interruption;
import warren.systemtest.Paths;

/// A node behind a firewall that passes probes. `FilteredPathSimulationTest` checks the time
/// limits.
@Tag("root")
@Tag("long")
final class FilteredPathTest {
    @AutoClose private final Lan internet = new Lan();
    @AutoClose private final Office office = Office.on(internet, 1);
    private final WarrenNode entry = Dist.node(internet, "entry", 1);
    private final WarrenNode member = Dist.node(internet, "member", 2);
    private final WarrenNode filtered =
            new WarrenNode(office.machine("filtered", 2), Dist.launcher());

    private void start() {
        entry.configure("websocket = 443");
        entry.initEntryPoint(443);
        member.join(entry);
        filtered.join(entry);
        Interruption.containers(filtered, member);
    }

    private void awaitWebSocket() {
        Paths.await(filtered, "entry", "websocket");
        Paths.await(filtered, "member", "websocket, relayed by entry");
        filtered.inContainer("ca", "ping", "-c1", "-w60", "-s20000", "10.100.0.3").orFail();
    }

    @Test
    void fallsBackAndNamesTheFilter() {
        start();
        Paths.await(filtered, "member", "direct");
        Interruption.assertRecovers(
                filtered, member, "WireGuard filtered", office::filterWireguard);
        awaitWebSocket();
        filtered.await(
                "status names the filter",
                agent ->
                        agent.status()
                                .problems()
                                .toString()
                                .contains(
                                        "something filters WireGuard on the direct path to entry"));
        awaitWebSocket();
    }

    @Test
    void aClosedRelayPortIsAvoidedAndNamed() {
        entry.machine()
                .sh(
                        "nft 'table inet own { chain own { type filter hook prerouting priority -400;"
                                + " iifname eth0 udp dport 51822 drop; }; }'");
        filtered.configure("transport = websocket");
        start();

        awaitWebSocket();
        Paths.await(member, "entry", "direct");
        member.await(
                "status names the port",
                agent ->
                        agent.status()
                                .problems()
                                .toString()
                                .contains("the relay of entry does not answer on UDP 51822"));

        entry.machine().sh("nft delete table inet own");
        Paths.await(member, "filtered", "relayed by entry");
        member.await("no problems", agent -> agent.status().problems().isEmpty());
    }

    @Test
    void theTransportSettingForcesWebSocket() {
        filtered.configure("transport = websocket");
        start();
        awaitWebSocket();
        for (WarrenNode node : List.of(entry, member, filtered)) {
            node.await("no problems", agent -> agent.status().problems().isEmpty());
        }
        String doctor = filtered.warren("doctor").out().replaceAll("\\s+", " ");
        assertTrue(doctor.contains("is switched off by `transport = websocket`"), doctor);
    }
}
