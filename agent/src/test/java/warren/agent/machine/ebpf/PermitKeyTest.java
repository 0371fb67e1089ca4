// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PermitKeyTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    @Test
    void prefixesCoverExactlyTheirRange() {
        Random random = new Random(SEED);
        for (int i = 0; i < 1000; i++) {
            int first = random.nextInt(1 << random.nextInt(17));
            int last = first + random.nextInt(Math.min(65536 - first, 1 << random.nextInt(17)));
            String range = first + "-" + last + ", seed " + SEED;
            int next = 17 << 16 | first;
            for (PermitKey permit : PermitKey.ports(1, 2, 17, first, last)) {
                int size = 1 << (32 - permit.length());
                assertEquals(next, permit.service(), range);
                assertEquals(0, next % size, range);
                next += size;
            }
            assertEquals((17 << 16) + last + 1, next, range);
        }
    }

    @Test
    void allPortsOfAProtocolTakeOneEntry() {
        assertEquals(List.of(new PermitKey(1, 2, 6 << 16, 16)), PermitKey.ports(1, 2, 6, 0, 65535));
    }
}
