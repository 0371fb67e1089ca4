// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.net.IpAddress;

final class ExposedFileFuzzTest {
    private static final byte[] VALID =
            ExposedFile.encode(
                    List.of(
                            new ExposedMachine(
                                    "nas",
                                    IpAddress.parse("192.168.1.20"),
                                    ExposedMachine.parsePorts("445, 53/udp, 8000-8010"),
                                    IpAddress.parse("10.100.0.9"),
                                    "warren",
                                    AccessRule.parse("app:445"))));

    /// Each two bytes of the input replace one byte of a valid file.
    @FuzzTest
    void edited(byte[] edits) {
        byte[] file = VALID.clone();
        for (int i = 0; i + 1 < edits.length; i += 2) {
            file[(edits[i] & 0xff) % file.length] = edits[i + 1];
        }
        boolean _ = isValid(file);
    }

    @Test
    void everyTruncationIsRefused() {
        assertTrue(isValid(VALID));
        for (int length = 0; length < VALID.length; length++) {
            assertFalse(isValid(Arrays.copyOf(VALID, length)));
        }
    }

    private static boolean isValid(byte[] file) {
        List<ExposedMachine> parsed;
        try {
            parsed = ExposedFile.parse(file);
        } catch (IllegalArgumentException _) {
            return false;
        }
        assertEquals(parsed, ExposedFile.parse(ExposedFile.encode(parsed)));
        return true;
    }
}
