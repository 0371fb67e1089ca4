// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;

final class RetiredRotationTest {
    @Test
    void aRotationWrittenBy4000774IsRefused() throws IOException {
        String[] sample =
                Files.readAllLines(Path.of("src/test/resources/wire/4000774/cluster.tsv"))
                        .getLast()
                        .split("\t", 2);
        assertEquals("rotation", sample[0]);
        assertNull(Rotation.parse(Base64.getDecoder().decode(sample[1])));
    }
}
