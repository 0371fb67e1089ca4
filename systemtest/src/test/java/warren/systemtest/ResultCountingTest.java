// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.lab.Command;

/// The summary and exit status of `./dev test`, from the real scripts in an empty checkout.
final class ResultCountingTest {
    private static final String HARNESS =
            """
            set -u
            root=$1 CI=$2 script=$3
            unset WARREN_SEED
            cd "$root"
            say() { :; }
            . scripts/results.sh
            . scripts/junit.sh
            . scripts/platforms.sh
            counted eval "$script"
            """;
    private static final String PASS = "record passed '' A#ok; ";

    @TempDir Path root;
    private boolean ci = true;

    @BeforeEach
    void copyScripts() {
        Command.run("cp", "-R", "../scripts", root.toString()).orFail();
    }

    @Test
    void reportsAreCountedByTestCaseAndTestOutputIsIgnored() throws IOException {
        Files.writeString(
                root.resolve("report.xml"),
                """
                <testsuite name="A" tests="99">
                <testcase name="ok" classname="A"/><testcase classname="A" name="noisy">
                <system-out><![CDATA[<error/> <testcase name="x"/>]]></system-out></testcase>
                <testcase name="assumes" classname="A"><skipped message="no AVX"/></testcase>
                <testcase name="fails" classname="A"><failure message="&lt;1&gt;"/></testcase>
                <testcase name="throws" classname="A"><error><![CDATA[trace]]></error></testcase>
                <testcase name="retried" classname="A"><flakyFailure/></testcase>
                </testsuite>
                """);
        assertSummary(
                "record_reports '' report.xml",
                1,
                "SKIPPED A#assumes: no AVX",
                "FAILED A#fails: <1>",
                "FAILED A#throws",
                "FAILED A#retried",
                "2 passed, 3 failed, 1 skipped");
    }

    @Test
    void anEmptyOrTruncatedReportFails() {
        assertSummary(
                PASS + ": >empty; echo '<testsuite name=\"A\">' >cut; record_reports '' empty cut",
                1,
                "FAILED empty: incomplete report",
                "FAILED cut: incomplete report",
                "1 passed, 2 failed, 0 skipped");
    }

    @Test
    void anExcludedTestIsSkippedOnce() {
        assertSummary(
                PASS
                        + "for as in excluded expected excluded; do record $as '' 'A#slow()' long; done",
                0,
                "SKIPPED A#slow: long",
                "1 passed, 0 failed, 1 skipped");
    }

    @Test
    void aMissingResultFailsEvenIfAVariantPassed() {
        assertSummary(
                "record expected '' 'A#lost()'; record passed trixie A#lost",
                1,
                "FAILED A#lost: no result",
                "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void invocationsBelongToTheirMethod() {
        assertSummary(
                "record expected '' 'A#p(int)'; for i in 1 2; do record passed '' \"A#p[$i]\"; done",
                0,
                "2 passed, 0 failed, 0 skipped");
    }

    @Test
    void aRunWithoutTestsFails() {
        assertSummary("true", 1, "0 passed, 0 failed, 0 skipped");
    }

    @Test
    void aFailedStepIsNotHiddenByLaterSuccess() {
        assertSummary(
                "step Maven exit 3; check lint true",
                1,
                "FAILED Maven: exit status 3",
                "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void theProgressLineOfAStepCountsOnlyItsOwnFailedTests() {
        String script =
                """
                say() { echo "$1" >&2; }
                seeds() {
                    step first record failed '' A#one
                    step second record passed '' A#two
                    step third record failed '' A#three
                }
                step all seeds""";
        assertEquals(
                List.of("1 failed", "exit status 0", "1 failed", "2 failed"),
                Manual.find("finished: .* s with (.*)", run(script).err()));
    }

    @Test
    void anAbortedRunFails() {
        assertSummary(
                PASS + "exit 1",
                1,
                "FAILED test run: ended early",
                "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void aGuestThatDoesNotBootFailsInCiAndIsSkippedElsewhere() {
        String script = PASS + "run_guest() { false; }; step guest kernel_tests trixie";
        String line =
                " trixie guest: did not boot; see "
                        + root
                        + "/target/test-results/guest-trixie.log";
        assertSummary(script, 1, "FAILED" + line, "1 passed, 1 failed, 0 skipped");
        ci = false;
        assertSummary(script, 0, "SKIPPED" + line, "1 passed, 0 failed, 1 skipped");
    }

    @Test
    void aGuestThatBootsAndReportsNothingFailsOutsideCiToo() {
        ci = false;
        assertSummary(
                PASS + "run_guest() { echo guest: Linux; }; step guest kernel_tests trixie",
                1,
                "FAILED guest: exit status 1",
                "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void eachCommitHasItsOwnSeedInCi() {
        git("init");
        git("commit", "--allow-empty", "--message=first");
        String first = run("echo $WARREN_SEED").out();
        assertEquals(first, run("echo $WARREN_SEED").out());
        git("commit", "--allow-empty", "--message=second");
        assertNotEquals(first, run("echo $WARREN_SEED").out());
    }

    @Test
    void theSeedIsOneInCiWithoutGit() {
        assertSummary("check seed test $WARREN_SEED = 1", 0, "1 passed, 0 failed, 0 skipped");
    }

    @Test
    void theTenSlowestClassesArePrinted() throws IOException {
        Files.writeString(
                root.resolve("surefire.xml"),
                "<testsuite name=\"SlowSetup\" time=\"100.2\"><testcase name=\"a\" classname=\"SlowSetup\" time=\"0.1\"/></testsuite>");
        StringBuilder console =
                new StringBuilder("<testsuite name=\"JUnit Jupiter\" time=\"999\">");
        StringBuilder expected =
                new StringBuilder("The slowest test classes:\n   100 s  SlowSetup\n");
        for (int i = 12; i > 0; i--) {
            console.repeat(
                    "<testcase name=\"a\" classname=\"C%d\" time=\"%d\"/>".formatted(i, i), 2);
            expected.append(i > 3 ? "%6d s  C%d [old]\n".formatted(2 * i, i) : "");
        }
        Files.writeString(root.resolve("console.xml"), console + "</testsuite>");
        assertEquals(
                expected.toString(),
                run("record_reports '' surefire.xml; record_reports old console.xml").err());
    }

    @Test
    void aKilledJobFailsAndTheOthersFinish() {
        assertSummary(
                """
                dies() { kill -9 $BASHPID; }
                passes() { check ok true; }
                printf '%s\\n' dies passes | concurrently 2""",
                1, "FAILED background job: killed", "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void aJobThatExitsWithoutAResultFails() {
        assertSummary(
                """
                aborts() { exit 1; }
                passes() { check ok true; }
                printf '%s\\n' aborts passes | concurrently 2""",
                1, "FAILED background job: ended early", "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void jobsOverlapUpToTheLimit() {
        assertSummary(
                """
                alone() { mkdir lock && sleep 0.3 && rmdir lock; }
                printf '%s alone\\n' a b c | concurrently 1 check
                mkfifo pipe
                reader() { timeout 60 cat pipe; }
                writer() { timeout 60 tee pipe; }
                printf '%s\\n' 'd reader' 'e writer' | concurrently 2 check""",
                0, "5 passed, 0 failed, 0 skipped");
    }

    private void git(String... arguments) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "git",
                                "-C",
                                root.toString(),
                                "-c",
                                "user.name=test",
                                "-c",
                                "user.email=test@example.org",
                                "-c",
                                "commit.gpgSign=false"));
        line.addAll(List.of(arguments));
        Command.run(line.toArray(String[]::new)).orFail();
    }

    private Command.Result run(String script) {
        return Command.run(
                "bash", "-c", HARNESS, "bash", root.toString(), String.valueOf(ci), script);
    }

    private void assertSummary(String script, int exit, String... lines) {
        Command.Result result = run(script);
        assertEquals(String.join("\n", lines) + "\n", result.out(), result.err());
        assertEquals(exit, result.exit());
    }
}
