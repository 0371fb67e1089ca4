// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProblemCodeTest {
    /// Also catches a renamed code, which would break programs that match on it.
    @Test
    void theManualListsExactlyTheseCodes() throws IOException {
        assertEquals(labels(Stream.of(ProblemCode.values())), codesIn(rows()));
    }

    /// The rule `WarrenAdvisory` selects these codes, and the rule for all other problems omits
    /// them.
    @Test
    void theAlertRulesTreatExactlyTheAdvisoryCodesAsAdvisory() throws IOException {
        Stream<ProblemCode> codes = Stream.of(ProblemCode.values());
        String advisory = String.join("|", labels(codes.filter(ProblemCodeTest::isAdvisory)));
        List<String> withOwnRule = codesInAlertRules("=~");
        assertTrue(withOwnRule.contains(advisory), "WarrenAdvisory must match " + advisory);
        assertEquals(withOwnRule, codesInAlertRules("!~"));
    }

    private static List<String> codesInAlertRules(String operator) throws IOException {
        return Pattern.compile("code" + operator + "\"(.*?)\"")
                .matcher(Files.readString(Path.of("../packaging/monitoring/alerts.yml")))
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    @Test
    void theManualMarksExactlyTheAdvisoryCodes() throws IOException {
        assertEquals(
                labels(Stream.of(ProblemCode.values()).filter(ProblemCodeTest::isAdvisory)),
                codesIn(rows().filter(row -> row.contains("| Advisory"))));
    }

    private static boolean isAdvisory(ProblemCode code) {
        return ProblemCode.impact(code.of("cause", "remedy")) == ProblemCode.Impact.ADVISORY;
    }

    private static List<String> labels(Stream<ProblemCode> codes) {
        return codes.map(ProblemCode::label).sorted().toList();
    }

    private static Stream<String> rows() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/diagnostics.md"));
        String section = page.split("\n## Problem codes\n", 2)[1].split("\n## ", 2)[0];
        return section.lines().filter(line -> line.startsWith("| `"));
    }

    private static List<String> codesIn(Stream<String> rows) {
        return rows.map(row -> row.substring(0, row.indexOf('|', 1)))
                .flatMap(cell -> Pattern.compile("[a-z-]+").matcher(cell).results())
                .map(match -> match.group())
                .sorted()
                .toList();
    }
}
