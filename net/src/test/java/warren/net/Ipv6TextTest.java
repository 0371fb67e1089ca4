// SPDX-License-Identifier: Apache-2.0
package warren.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class Ipv6TextTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    private final Random random = new Random(SEED);

    @Test
    void readsWhatItWrites() {
        for (int i = 0; i < 10_000; i++) {
            IpAddress address = IpAddress.v6(sparse(), sparse());
            assertEquals(address, Ipv6Text.parseGroups(address.toString()), "seed " + SEED);
        }
    }

    @Test
    void acceptsOnlyWhatTheJdkReadsAlike() {
        List<String> pieces =
                List.of("0:", "1:", "aB:", "fffe:", "7", "12345", ":", "::", "g", ".");
        int accepted = 0;
        for (int i = 0; i < 100_000; i++) {
            StringBuilder text = new StringBuilder();
            for (int left = random.nextInt(11); left > 0; left--) {
                text.append(pieces.get(random.nextInt(random.nextBoolean() ? 5 : pieces.size())));
            }
            IpAddress parsed = Ipv6Text.parseGroups(text.toString());
            if (parsed != null) {
                accepted++;
                InetAddress expected = Inet6Address.ofLiteral(text.toString());
                assertEquals(expected, parsed.toInetAddress(), "seed " + SEED + ": " + text);
            }
        }
        assertTrue(accepted > 1000);
    }

    /// Four groups, of which about half are zero.
    private long sparse() {
        long groups = 0;
        for (int i = 0; i < 4; i++) {
            groups = groups << 16 | (random.nextBoolean() ? 0 : random.nextInt(1 << 16));
        }
        return groups;
    }
}
