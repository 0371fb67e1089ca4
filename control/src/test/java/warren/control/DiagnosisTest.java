// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DiagnosisTest {
    private static final Diagnosis DOWN =
            new Diagnosis("down", "b is down", List.of(), List.of(), null);

    @Test
    void onlyAnAutomaticCommandBecomesTheFindingsCommand() {
        assertNull(DOWN.fix("evict b", "warren evict b").finding().command());
        assertEquals(
                new Finding(
                        "down",
                        "b is down (x; y)",
                        "evict b: `warren evict b`; start b",
                        "warren agent",
                        "a"),
                DOWN.because("x")
                        .because("y")
                        .fix("start b")
                        .withCommand("warren agent")
                        .fix("evict b", "warren evict b")
                        .on("a")
                        .finding());
    }

    @Test
    void jsonKeepsThePartsWithoutControlCharacters() throws IOException {
        Diagnosis sent = DOWN.because("x\ny").fix("a\tb", "c\rd");
        assertEquals(
                DOWN.because("x?y").fix("a?b", "c?d"), Message.read(Diagnosis.class, sent.json()));
    }
}
