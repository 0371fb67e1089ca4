// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.base.config.AgentConfig;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Checks that the counters of a real node follow its traffic.
@Tag("root")
@Tag("long")
final class TrafficMetricsTest {
    @Test
    void countsHandshakesDropsAndVxlanBytes() {
        try (Lan lan = new Lan()) {
            WarrenNode a = Dist.node(lan, "a", 1);
            WarrenNode b = Dist.node(lan, "b", 2);
            String settings = WarrenNode.CONFIGURATION + "trust = 10.9.0.0/24\n";
            a.machine().write("/etc/warren/agent.conf", settings + "metrics = [::]:9586\n");
            b.machine().write("/etc/warren/agent.conf", settings);
            a.init();
            b.join(a);
            a.await("VXLAN", _ -> value(a, "warren_paths{kind=\"vxlan\"}") == 1);
            assertTrue(value(a, "warren_tunnel_handshakes_total") > 0);
            a.container("x", "10.100.200.1");
            b.container("y", "10.100.200.2");
            a.await(
                    "VXLAN traffic",
                    _ ->
                            a.reaches("x", "10.100.200.2")
                                    && value(a, "warren_transmit_bytes_total{path=\"vxlan\"}") > 0);

            String drops = "warren_tunnel_dropped_packets_total{reason=\"too_short\"}";
            assertEquals(0, value(a, drops));
            b.machine().sh("bash -c 'printf x >/dev/udp/10.9.0.1/51820'");
            a.await("a drop", _ -> value(a, drops) == 1);

            assertTrue(
                    b.machine()
                            .sh("curl -fsS --noproxy '*' 10.9.0.1:9586/metrics")
                            .contains(drops));
            assertTrue(a.machine().sh("wg show").contains("latest handshake"));
        }
    }

    private static double value(WarrenNode node, String series) {
        return node.machine()
                .sh(
                        "curl -fsS --noproxy '*' --unix-socket "
                                + AgentConfig.standard().socket()
                                + " localhost/metrics")
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }
}
