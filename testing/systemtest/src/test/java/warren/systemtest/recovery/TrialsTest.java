// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.lab.LabException;
import warren.systemtest.Promise;
import warren.systemtest.RecoveryTable;
import warren.systemtest.Trials;

final class TrialsTest {
    @Test
    void trialsContinueAfterAMissAndGetANewClusterAfterAFailure() {
        RecoveryTable table = new RecoveryTable("^(tunnel|udp|mtu)-", _ -> {});
        List<String> events = new ArrayList<>();
        AutoCloseable cluster = () -> events.add("close");
        try (var trials = new Trials<>(table, () -> cluster, _ -> events.add("start"))) {
            trials.run(_ -> events.add("not selected"), Promise.RELAY_GONE);
            trials.measure(Promise.TUNNEL_KILLED, _ -> 2.5);
            trials.measure(
                    Promise.TUNNEL_FROZEN,
                    _ -> {
                        throw new LabException("no traffic");
                    });
            trials.measure(Promise.UDP_LOST, _ -> 5);
            trials.inBackground(Promise.UDP_REGAINED, () -> 20);
            trials.observe(Promise.MTU_SMALLER, () -> 3);
        }
        assertEquals(List.of("start", "close", "start", "close"), events);
        assertEquals(List.of("tunnel-killed", "tunnel-frozen", "mtu-larger"), table.misses());
        assertEquals(
                "tunnel-killed membership.md two seconds 2.50 s MISSED",
                table.toString().lines().toList().get(1).replaceAll(" +", " "));
    }

    @Test
    void aSelectionMustMatchSomething() {
        assertThrows(IllegalArgumentException.class, () -> new RecoveryTable("typo", _ -> {}));
    }
}
