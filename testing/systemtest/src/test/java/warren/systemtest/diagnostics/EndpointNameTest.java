// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.diagnostics;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;
import warren.lab.Lan;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// A node whose endpoint is a host name. The lab has no DNS record for any name.
@Tag("root")
@Tag("long")
final class EndpointNameTest {
    @Test
    void doctorBlamesAMissingRecordInsteadOfTheJoinPort() {
        try (Lan lan = new Lan()) {
            WarrenNode a = Dist.node(lan, "a", 1);
            WarrenNode b = Dist.node(lan, "b", 2);
            a.init();
            b.join(a);
            b.warren("endpoint", "--set", "b.example.test").orFail();

            Await.until(
                    "doctor names the record",
                    () -> b.warren("doctor").out().contains("endpoint-unresolved"));
            String report = b.warren("doctor").out();
            assertFalse(report.contains("join-port-blocked"), report);
        }
    }
}
