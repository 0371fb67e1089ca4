// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

class QuotaTest {
    private final Quota quota = new Quota(30, 100);

    private long takeAll(int client) {
        return IntStream.range(0, 200).filter(_ -> quota.tryAcquire(IpAddress.v4(client))).count();
    }

    @Test
    void busyClientsLeaveRoomForOthersWithinTheTotal() {
        assertEquals(
                List.of(30L, 20L, 8L, 8L, 8L, 8L, 8L, 8L, 2L, 0L),
                IntStream.range(0, 10).mapToObj(this::takeAll).toList());
        quota.release(IpAddress.v4(0));
        assertEquals(1, takeAll(9));
    }
}
