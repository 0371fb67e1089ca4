// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

    private static Application start(Lan lan, String name, int host) {
        return new Application(
                name, lan.machine(name, host).network(), "10.9.0." + host, "127.0.0.1");
    }
}
