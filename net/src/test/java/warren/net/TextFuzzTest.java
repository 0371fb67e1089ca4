// SPDX-License-Identifier: Apache-2.0
package warren.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// Any text parses to a value that survives writing and reading, or throws an
/// `IllegalArgumentException`; nothing else happens.
final class TextFuzzTest {
    @FuzzTest
    void addressesAndPrefixes(byte[] data) {
        String text = new String(data, StandardCharsets.UTF_8);
        roundTrip(text, IpAddress::parse);
        roundTrip(text, IpPrefix::parse);
    }

    @FuzzTest
    void keys(byte[] data) {
        String text = new String(data, StandardCharsets.UTF_8);
        try {
            assertEquals(text, PublicKey.ofBase64(text).toBase64());
        } catch (IllegalArgumentException _) { // the only exception allowed for an invalid key
        }
    }

    private static <T> void roundTrip(String text, Function<String, T> parse) {
        T value;
        try {
            value = parse.apply(text);
        } catch (IllegalArgumentException _) { // the only exception allowed for invalid text
            return;
        }
        assertEquals(value, parse.apply(value.toString()));
    }
}
