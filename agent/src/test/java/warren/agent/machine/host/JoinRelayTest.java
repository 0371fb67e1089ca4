// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import warren.cluster.join.Invitation;
import warren.cluster.join.InvitationId;

final class JoinRelayTest {
    @Test
    void aConnectionOverTheRateGetsTheBusySignalAndReachesNoAdmin() throws IOException {
        var busy = new ByteArrayOutputStream();
        BusySignal.send(busy);
        var out = new ByteArrayOutputStream();

        try (var relay = new JoinRelay(_ -> fail("dialed an admin"))) {
            relay.serve(
                    new ByteArrayInputStream(Invitation.greeting(new InvitationId(1))),
                    out,
                    () -> false);
        }

        assertArrayEquals(busy.toByteArray(), out.toByteArray());
    }
}
