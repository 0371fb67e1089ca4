// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ReportTextTest {
    private static String text(int columns, Consumer<ReportText> print) {
        var bytes = new ByteArrayOutputStream();
        print.accept(new ReportText(new PrintStream(bytes, true, StandardCharsets.UTF_8), columns));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void wrappingKeepsEveryWordAndFillsEachLine() {
        var random = new Random(1);
        for (int columns = 1; columns <= 120; columns++) {
            String words =
                    random.ints(60, 1, 25).mapToObj("x"::repeat).collect(Collectors.joining(" "));
            List<String> lines =
                    text(columns, it -> it.paragraph("  - ", words))
                            .lines()
                            .map(it -> it.substring(4))
                            .toList();
            assertEquals(words, String.join(" ", lines));
            for (int i = 0; i < lines.size(); i++) {
                int length = 4 + lines.get(i).length();
                assertTrue(
                        length <= columns || !lines.get(i).contains(" "), "too long at " + columns);
                if (i + 1 < lines.size()) {
                    assertTrue(
                            length + 1 + lines.get(i + 1).split(" ", 2)[0].length() > columns,
                            "too short at " + columns);
                }
            }
        }
    }

    @Test
    void commandsAndCodeNeverWrap() {
        List<Remedy> remedies =
                List.of(
                        Remedy.of("leave", "warren leave --force"),
                        Remedy.of("set `websocket = 443`"));
        assertEquals(
                List.of(
                        "  - seen",
                        "  fix: leave:",
                        "         warren leave --force",
                        "  or:  set",
                        "       `websocket = 443`"),
                text(15, it -> it.details(List.of("seen"), remedies)).lines().toList());
    }

    @Test
    void aPipeGetsWholeSentences() {
        String words = "an unmatched ` and " + "word ".repeat(300) + "x".repeat(5000);
        assertEquals(words + "\n", text(ReportText.UNLIMITED, it -> it.paragraph("", words)));
    }

    @Test
    void aShortRefusalStaysOnOneLineIfItFits() {
        Diagnosis refusal = Diagnosis.of("busy").fix("wait");
        assertEquals("warren: busy; wait\n", text(18, it -> it.print("warren: ", refusal)));
        assertEquals("warren: busy\n  fix: wait\n", text(17, it -> it.print("warren: ", refusal)));
    }
}
