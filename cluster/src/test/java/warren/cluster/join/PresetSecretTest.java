// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.ClusterId;
import warren.cluster.secret.ClusterSecret;

final class PresetSecretTest {
    private final long seed = Long.getLong("warren.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void everyClusterOfASecretHasItsOwnIdAndRecognisesOnlyThatSecret() {
        for (int i = 0; i < 20; i++) {
            ClusterSecret secret = PresetSecret.parse(generate());
            ClusterId cluster = PresetSecret.newCluster(secret, random);
            assertTrue(PresetSecret.hasCreated(secret, cluster), "seed " + seed);
            assertNotEquals(cluster, PresetSecret.newCluster(secret, random), "seed " + seed);
            assertFalse(
                    PresetSecret.hasCreated(ClusterSecret.random(random), cluster), "seed " + seed);
        }
    }

    /// Members of later releases must recognise the secret too.
    @Test
    void theClusterIdIsStable() {
        ClusterSecret secret = PresetSecret.parse("HIgo9xNzJMWLKASShiTqIybxZ0U3wGLiUeJ1PKf8ykw=");
        assertEquals("bb1adc36c8", PresetSecret.newCluster(secret, new Random(1)).toString());
    }

    @Test
    void acceptsAllRandomSecretsButNoPartOfOne() {
        for (int i = 0; i < 1000; i++) {
            String text = generate();
            assertArrayEquals(Base64.getDecoder().decode(text), PresetSecret.parse(text).toBytes());
            assertRefused("truncated", text.substring(0, i % text.length()));
        }
    }

    @Test
    void refusesWhatCanBeGuessed() {
        assertRefused("passphrase", "correct horse battery staple");
        assertRefused("not 32 bytes", "correcthorsebatterystaplecorrecthorsebattery");
        assertRefused("not 32 bytes", "0123456789abcdef".repeat(4));
        for (String bytes :
                List.of(
                        "a passphrase of thirty-one bytes",
                        "a passphrase with a final break\n",
                        "\0".repeat(32))) {
            assertRefused(
                    "not random", Base64.getEncoder().encodeToString(bytes.getBytes(US_ASCII)));
        }
    }

    private static void assertRefused(String reason, String text) {
        var error = assertThrows(IllegalArgumentException.class, () -> PresetSecret.parse(text));
        assertTrue(error.getMessage().contains(reason), error::getMessage);
    }

    private String generate() {
        return Base64.getEncoder().encodeToString(ClusterSecret.random(random).toBytes());
    }
}
