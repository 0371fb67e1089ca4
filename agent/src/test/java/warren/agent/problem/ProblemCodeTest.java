// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
        String page = Files.readString(Path.of("../docs/troubleshooting.md"));
        List<String> listed =
                page.substring(page.indexOf("## Problem codes"), page.indexOf("## Other symptoms"))
                        .lines()
                        .filter(line -> line.startsWith("| `"))
                        .flatMap(
                                line ->
                                        Pattern.compile("[a-z-]+")
                                                .matcher(line.substring(0, line.indexOf('|', 1)))
                                                .results())
                        .map(match -> match.group())
                        .sorted()
                        .toList();
        assertEquals(
                Stream.of(ProblemCode.values()).map(ProblemCode::label).sorted().toList(), listed);
    }
}
