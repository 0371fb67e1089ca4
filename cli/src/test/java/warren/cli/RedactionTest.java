// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RedactionTest {
    @Test
    void hidesSecretsBetweenAnyText() {
        long seed = Long.getLong("warren.seed", 1);
        Random random = new Random(seed);
        List<String> neighbours = List.of("", " ", "\n", "key=", "\"", "(", "x", "a:", "/");
        for (int i = 0; i < 500; i++) {
            byte[] key = new byte[32];
            random.nextBytes(key);
            String url = Base64.getUrlEncoder().withoutPadding().encodeToString(key);
            for (String secret :
                    List.of(
                            Base64.getEncoder().encodeToString(key),
                            HexFormat.of().formatHex(key),
                            "warren" + random.nextInt(1, 4) + "." + url,
                            "http://user:" + url + "@proxy")) {
                String text =
                        neighbours.get(random.nextInt(neighbours.size()))
                                + secret
                                + neighbours.get(random.nextInt(neighbours.size()));
                String redacted = Redaction.apply(text);
                for (int start = 0; start + 12 <= secret.length(); start++) {
                    assertFalse(
                            redacted.contains(secret.substring(start, start + 12)),
                            "seed " + seed + ": " + redacted);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "via https://me:p@ss/w:rd@proxy:3128 now | via (hidden)@proxy:3128 now",
                "via me:secret@proxy | via (hidden)@proxy",
                "invalid settings: line 2: word@proxy (x), line 7: $1 (y) | invalid settings: line 2 line 7 (hidden)",
                "-----BEGIN EC PRIVATE KEY-----abc-----END EC PRIVATE KEY-----. | (hidden).",
                "Invalid environment assignment, ignoring: horse@proxy | Invalid environment assignment(hidden)",
                "in HTTPS_PROXY=http://me:correct horse@proxy | in HTTPS_PROXY=(hidden)",
                "in HTTPS_PROXY=http://me:p@ss word@proxy | in HTTPS_PROXY=(hidden)",
                "invalid settings: line 2: a\u0085b | invalid settings: line 2 (hidden)",
                "a -----BEGIN PRIVATE KEY-----abc | a (hidden)",
                "a\u001b[2Jb | a?[2Jb"
            })
    void hides(String text, String expected) {
        assertEquals(expected, Redaction.apply(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "7: wr6959097001@if2: <BROADCAST,UP> mtu 1420",
                "ip saddr @peers accept\n\tfd1f:c620:8851:8453:b78d:f45a:ba93:d9dc",
                "10:51:17 host systemd[1]: warren-tunnel@0123456789ab.service: Deactivated",
                "invalid settings: `port` and `device-port` both use UDP 51820",
                "db.warren.internal on node-a (8453b78df45aba93d9dc)"
            })
    void keepsDiagnostics(String text) {
        assertEquals(text, Redaction.apply(text));
    }
}
