// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The seed, the summary and the exit status of `./dev test`.
final class ResultCountingTest {
    /// Plans one test with the tag `$tag`. The script `$program` stands in for the JVM and QEMU.
    private static final String ONE_TEST =
            """
            mkdir -p bin testing/systemtest
            printf '#!/bin/bash\\n%s\\n' "$program" | tee bin/java >testing/systemtest/guest
            chmod +x bin/java testing/systemtest/guest
            JAVA_HOME=$root tier=${tier:-ci}
            nft_directory() { :; }
            printf 'warren.systemtest.ATest\\ta\\t%s\\tid\\n' "$tag" >list
            plan() { job other true; compile_tests; plan_tests '' ci; }
            counted plan
            """;

    private final DevScripts dev;

    ResultCountingTest(@TempDir Path root) {
        dev = new DevScripts(root);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "job bad exit 3 | FAILED bad: exit status 3",
                "job bad eval 'kill -9 $BASHPID' | FAILED bad: exit status 137",
                "job bad kill -9 0 | FAILED bad: exit status unknown",
                "job bad record failed A#b wrong | FAILED A#b: wrong",
                "job bad record_unavailable lint missing | FAILED lint: missing",
                "run_jobs; false | FAILED test run: ended early"
            })
    void anotherJobsSuccessHidesNoFailure(String plan, String failure) {
        assertEquals(
                failure + "\n1 passed, 1 failed, 0 skipped\nexit 1",
                dev.summary("plan() { job good true; " + plan + "; }; counted plan"));
    }

    @Test
    void aRunWithoutTestsFails() {
        assertEquals("0 passed, 0 failed, 0 skipped\nexit 1", dev.summary("counted compile_tests"));
    }

    @Test
    void aRunDoesNotCountTheResultsOfTheLastOne() {
        dev.run("counted job old false");
        assertEquals("1 passed, 0 failed, 0 skipped\nexit 0", dev.summary("counted job new true"));
    }

    @Test
    void aJvmThatExitsBeforeItsLastTestFails() {
        assertEquals(
                "FAILED systemtest: exit status 1\n2 passed, 1 failed, 0 skipped\nexit 1",
                dev.summary("tag= program='echo passed >\"${!#}/results.tsv\"'\n" + ONE_TEST));
    }

    @Test
    void aGuestThatDoesNotBootIsSkippedOnlyInTheDefaultTierOutsideCi() {
        String script = "tag=kernel program='echo no QEMU; false'\n" + ONE_TEST;
        String reason = " bookworm guest: did not boot: no QEMU\n";
        String count = "SKIPPED 1 tests: the guest did not boot\n";
        String failure = count + "FAILED" + reason + "1 passed, 1 failed, 1 skipped\nexit 1";
        assertEquals(failure, dev.summary(script));
        assertEquals(failure, dev.summary("CI=false tier=all " + script));
        assertEquals(
                "SKIPPED" + reason + count + "1 passed, 0 failed, 2 skipped\nexit 0",
                dev.summary("CI=false " + script));
    }

    @Test
    void aSecondRunInTheSameCheckoutIsRefused() {
        assertEquals(
                "1 passed, 0 failed, 0 skipped\nexit 0",
                dev.summary(
                        "second() { job_commands=(); counted true 2>&1 | grep 'another test run'; }; counted job a second"));
    }

    @Test
    void aGuestThatBootsAndCrashesFailsOutsideCiToo() {
        assertEquals(
                "FAILED systemtest in a guest: exit status 1\n1 passed, 1 failed, 0 skipped\nexit 1",
                dev.summary("CI=false tag=kernel program='echo guest: Linux; false'\n" + ONE_TEST));
    }

    @Test
    void theCommitDecidesTheSeedInCiAndElsewhere() {
        String seed = "counted true >/dev/null; echo $WARREN_SEED";
        String commit =
                "git -c user.name=test -c user.email=test@example.org -c commit.gpgSign=false"
                        + " commit --quiet --allow-empty --message=next; ";
        assertEquals("1\n", dev.run("echo none >packaging/archived-commit; " + seed).out());
        String first = dev.run("git init --quiet; " + commit + seed).out();
        assertEquals(first, dev.run("CI=false; " + seed).out());
        assertNotEquals(first, dev.run(commit + seed).out());
        assertEquals("77\n", dev.run("WARREN_SEED=77; " + seed).out());
    }

    @Test
    void theTimeOfEachClassIsKept() {
        dev.run("counted job a eval 'record class Fast 9.0 1.5; record class Slow 10.0 2.5'");
        assertEquals(
                "10.0\t2.5\tSlow\n9.0\t1.5\tFast\n", dev.run("cat \"$results/classes.tsv\"").out());
    }
}
