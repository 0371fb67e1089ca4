// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;

final class ProtectedNamesFuzzTest {
    @FuzzTest
    void aFileIsRefusedOrSurvivesARoundTrip(byte[] file) {
        List<ProtectedNames.Entry> entries;
        try {
            entries = ProtectedNamesFile.parse(file);
        } catch (IllegalArgumentException e) {
            assertNotNull(e.getMessage());
            return;
        }
        assertEquals(entries, ProtectedNamesFile.parse(ProtectedNamesFile.encode(entries)));
    }
}
