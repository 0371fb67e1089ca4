// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.machine.container.AccessRule;
import warren.net.IpAddress;
import warren.net.PresharedKey;
import warren.net.PrivateKey;
import warren.net.PublicKey;

final class DevicesFileFuzzTest {
    private static final String SECRET = "QUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVphYmNkZWY=";

    private static final Device GUEST = device("guest", 3, null);

    private static final byte[] VALID =
            new DevicesFile(
                            "ab",
                            PrivateKey.ofBase64(SECRET),
                            List.of(
                                    device("a", 1, null),
                                    device("b", 2, Instant.ofEpochSecond(2_000_000_000)),
                                    GUEST,
                                    GUEST.on("back", IpAddress.parse("10.100.200.2"))))
                    .encode();

    private static Device device(String name, int number, Instant expires) {
        byte[] key = new byte[32];
        key[0] = (byte) number;
        return new Device(
                name,
                new PublicKey(key),
                PresharedKey.ofBase64(SECRET),
                IpAddress.parse("10.100.0." + number),
                "warren",
                expires,
                IpAddress.parse("10.100.0." + number),
                name.equals("guest") ? AccessRule.parse("wiki:80") : null);
    }

    /// Each three bytes of the input replace one byte of a valid file.
    @FuzzTest
    void edited(byte[] edits) {
        byte[] file = VALID.clone();
        for (int i = 0; i + 2 < edits.length; i += 3) {
            file[((edits[i] & 0xff) << 8 | (edits[i + 1] & 0xff)) % file.length] = edits[i + 2];
        }
        check(file);
    }

    @Test
    void everyTruncationAndEveryMissingQuoteIsRefused() {
        String text = new String(VALID, StandardCharsets.UTF_8);
        assertTrue(check(VALID));
        for (int at = 0; at < VALID.length; at++) {
            assertFalse(check(Arrays.copyOf(VALID, at)));
            if (text.charAt(at) == '"') {
                assertFalse(
                        check(
                                new StringBuilder(text)
                                        .deleteCharAt(at)
                                        .toString()
                                        .getBytes(StandardCharsets.UTF_8)));
            }
        }
    }

    /// Returns whether the file is valid.
    private static boolean check(byte[] file) {
        DevicesFile parsed;
        try {
            parsed = DevicesFile.parse(file);
        } catch (IllegalArgumentException e) {
            assertFalse(e.getMessage().contains(SECRET.substring(4, 16)), e.getMessage());
            return false;
        }
        assertEquals(parsed, DevicesFile.parse(parsed.encode()));
        return true;
    }

    @Test
    void aLimitedDeviceIsNotInTheListThatTheLastReleaseReads() {
        assertEquals(
                List.of("a", "b"),
                JsonMapper.shared()
                        .readTree(VALID)
                        .path("devices")
                        .valueStream()
                        .map(it -> it.path("name").stringValue())
                        .toList());
    }
}
