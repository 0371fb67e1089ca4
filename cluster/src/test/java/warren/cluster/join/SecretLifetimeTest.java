// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.WireReader;

final class SecretLifetimeTest {
    @Test
    void expiresAtItsLimit() {
        var lifetime = new SecretLifetime(Duration.ofHours(1), Duration.ofSeconds(3599));
        assertFalse(lifetime.hasExpired());
        assertTrue(lifetime.plus(Duration.ofSeconds(1)).hasExpired());
        assertFalse(new SecretLifetime(null, Duration.ofDays(9999)).hasExpired());
    }

    @Test
    void hasAFixedEncoding() {
        Duration age = Duration.ofSeconds(2);
        HexFormat hex = HexFormat.of();
        assertEquals(
                "00000e1000000002",
                hex.formatHex(new SecretLifetime(Duration.ofHours(1), age).toBytes()));
        assertEquals("0000000000000002", hex.formatHex(new SecretLifetime(null, age).toBytes()));
    }

    @Test
    void randomBytesAreRefusedOrReadExactly() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            SecretLifetime read = SecretLifetime.read(new WireReader(bytes));
            boolean valid = bytes.length >= 8 && bytes[0] >= 0 && bytes[4] >= 0;
            assertArrayEquals(
                    valid ? Arrays.copyOf(bytes, 8) : null,
                    read == null ? null : read.toBytes(),
                    "seed " + seed);
        }
    }
}
