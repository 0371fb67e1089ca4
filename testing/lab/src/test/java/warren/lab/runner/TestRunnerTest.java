// SPDX-License-Identifier: Apache-2.0
package warren.lab.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.JUnitException;

final class TestRunnerTest {
    @Tag("outer")
    static final class Example {
        @ParameterizedTest
        @ValueSource(ints = {1, 2, 3})
        void varies(int number) {
            assumeTrue(number != 2, "even");
            if (number == 3) {
                fail("two\nlines");
            }
        }

        @Nested
        final class Inner {
            @Test
            @Tag("inner")
            void unselected() {
                fail("it must not run");
            }
        }

        @AfterAll
        static void cleanUp() {
            throw new IllegalStateException();
        }
    }

    @ParameterizedClass
    @ValueSource(ints = {1, 2})
    record Template(int number) {
        @Test
        void isPositive() {
            assertEquals(1, Integer.signum(number));
        }
    }

    private final List<String> tests = TestRunner.list(List.of(selectClass(Example.class)));

    @Test
    void listsEachMethodWithTheTagsThatItInherits() {
        assertLinesMatch(
                List.of(
                        ".*Example\tvaries\touter\t.*",
                        ".*Example\tunselected\t(inner,outer|outer,inner)\t.*"),
                tests);
    }

    @Test
    void recordsEachInvocationAndAFailureOfTheClass() {
        assertEquals(
                """
                passed|Example#varies(int)[1]|
                skipped|Example#varies(int)[2]|Assumption failed: even
                failed|Example#varies(int)[3]|two lines
                failed|Example|java.lang.IllegalStateException
                class|Example|TIME|TIME
                complete
                """,
                run(tests.getFirst())
                        .replace(Example.class.getName(), "Example")
                        .replaceAll("\\d+\\.\\d", "TIME")
                        .replace('\t', '|'));
    }

    @Test
    void aTestThatNoLongerExistsIsAnError() {
        assertThrows(JUnitException.class, () -> run(tests.getFirst().replace("varies", "gone")));
    }

    private static String run(String test) {
        var results = new ByteArrayOutputStream();
        TestRunner.run(List.of(test), new PrintStream(results, true, UTF_8));
        return results.toString(UTF_8);
    }

    @Test
    void runsEachInvocationOfAParameterizedClass() {
        List<String> listed = TestRunner.list(List.of(selectClass(Template.class)));

        assertEquals(1, listed.size());
        assertEquals(
                2, run(listed.getFirst()).lines().filter(it -> it.startsWith("passed")).count());
    }
}
