// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Lan;

@Tag("root")
final class ApplicationTest {
    @Test
    void aConnectionToItsOwnAddressDoesNotCountAsReachingTheNewOwner() {
        try (Lan lan = new Lan();
                Lan elsewhere = new Lan();
                Application client = start(lan, "client", 1);
                Application neighbor = start(lan, "neighbor", 2);
                Application newOwner = start(elsewhere, "owner", 1)) {
            assertTrue(client.connectsTo(neighbor));
            assertFalse(client.connectsTo(newOwner));
        }
    }

    @Test
    void probesTellPortsApartAndFeelADelay() {
        try (Lan lan = new Lan();
                Application client = start(lan, "client", 1);
                Application server = start(lan, "server", 2)) {
            lan.delay(2, Duration.ofMillis(100));
            assertEquals(Observation.TRANSFERRED, client.probe(server, Port.EXCLUDED));
            assertEquals(Observation.REFUSED, client.probe(server, Port.CLOSED));
            assertEquals(Observation.REFUSED, client.probe(server, Port.LOCALHOST));
            lan.delay(2, Duration.ofSeconds(10));
            assertEquals(Observation.UNREACHABLE, client.probe(server, Port.OPEN));
            lan.delay(2, Duration.ZERO);
            assertEquals(Observation.TRANSFERRED, client.probe(server, Port.OPEN));
        }
    }

    @Test
    void aProbeNoticesABlackHoleForResponses() {
        try (Lan lan = new Lan();
                Application client = start(lan, "client", 1);
                Application server = start(lan, "server", 2)) {
            lan.bridge()
                    .sh(
                            "nft 'table bridge narrow { chain forward { type filter hook forward priority 0; ip daddr 10.9.0.1 meta length > 1000 drop; }; }'");
            assertTrue(client.transfersTo(server));
            assertEquals(Observation.STALLED, client.probe(server, Port.OPEN));
        }
    }

    private static Application start(Lan lan, String name, int host) {
        return new Application(
                name,
                lan.machine(name, host).network(),
                Map.of("default", "10.9.0." + host),
                "127.0.0.1",
                () -> Duration.ZERO);
    }
}
