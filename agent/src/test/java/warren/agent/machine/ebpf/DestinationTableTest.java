// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;
import warren.net.IpPrefix;

class DestinationTableTest {
    private static final long SEED = Long.getLong("warren.seed", 1);
    private static final int ADDRESSES = 32;

    private final Random random = new Random(SEED);
    private final Map<IpPrefix, Destination> kernel = new HashMap<>();
    private Runnable afterWrite = () -> {};

    private final DestinationTable table =
            new DestinationTable(
                    new DestinationTable.Store() {
                        @Override
                        public void put(IpPrefix prefix, Destination destination) {
                            kernel.put(prefix, destination);
                            afterWrite.run();
                        }

                        @Override
                        public void delete(IpPrefix prefix) {
                            assertNotNull(kernel.remove(prefix));
                            afterWrite.run();
                        }
                    });

    @Test
    void noWriteSendsAnAddressToAThirdDestination() throws IOException {
        for (int round = 0; round < 300; round++) {
            Map<IpPrefix, Destination> before = Map.copyOf(kernel);
            Map<IpPrefix, Destination> wanted = changed(before);
            afterWrite = () -> assertEachIsNormalOrAsIn(List.of(before, wanted));

            table.restrict(wanted);
            assertEachIsNormalOrAsIn(List.of(wanted));
            table.set(wanted);

            assertEquals(wanted, kernel, "seed " + SEED);
        }
    }

    @Test
    void anUnchangedTableIsNotWritten() throws IOException {
        Map<IpPrefix, Destination> wanted =
                Map.of(IpPrefix.parse("10.0.0.0/26"), new Destination.Remote(1, 1420, null, false));
        table.set(wanted);
        afterWrite = () -> fail("a write");

        table.set(wanted);

        assertEquals(wanted, kernel);
    }

    private Map<IpPrefix, Destination> changed(Map<IpPrefix, Destination> before) {
        Map<IpPrefix, Destination> next = new TreeMap<>(before);
        next.keySet().removeIf(_ -> random.nextInt(4) == 0);
        for (int i = 0; i < 3; i++) {
            int hostBits = random.nextInt(6);
            IpAddress start = IpAddress.v4(random.nextInt(ADDRESSES) >> hostBits << hostBits);
            next.put(
                    new IpPrefix(start, 32 - hostBits),
                    new Destination.Remote(random.nextInt(1000), 1420, null, false));
        }
        return next;
    }

    private void assertEachIsNormalOrAsIn(List<Map<IpPrefix, Destination>> tables) {
        for (int i = 0; i < ADDRESSES; i++) {
            IpAddress address = IpAddress.v4(i);
            Destination found = lookup(kernel, address);
            assertTrue(
                    found.equals(new Destination.Normal())
                            || tables.stream().anyMatch(it -> lookup(it, address).equals(found)),
                    "seed " + SEED);
        }
    }

    private static Destination lookup(Map<IpPrefix, Destination> table, IpAddress address) {
        return table.keySet().stream()
                .filter(it -> it.contains(address))
                .max(Comparator.comparingInt(IpPrefix::length))
                .map(table::get)
                .orElse(new Destination.Normal());
    }
}
