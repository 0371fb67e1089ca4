// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import warren.systemtest.Manual;

/// How `./dev` shares the processors among jobs, and how a soak resumes.
final class JobSchedulingTest {
    /// A soak of three jobs in turn. In the first run, the last job interrupts the soak.
    private static final String SOAK =
            """
            note() { echo "$1 $WARREN_SEED" >>target/ran; }
            interrupt_once() { if mkdir target/interrupted; then kill $$; command sleep 600; fi; }
            soak_large() {
                job a note a; run_jobs
                job b eval 'note b; false'; run_jobs
                job c eval 'note c; interrupt_once'
            }
            soak_command large
            """;

    private final DevScripts dev;

    JobSchedulingTest(@TempDir Path root) {
        dev = new DevScripts(root);
    }

    /// The jobs run until the scheduler has had ten chances to start more.
    @ParameterizedTest
    @CsvSource({"1, 100, 1", "2, 200, 2", "2, 900, 2", "1, 0, 3"})
    void furtherJobsStartOnlyWhileACoreIsIdle(int cores, int usage, int expected) {
        String script =
                """
                WARREN_TEST_CORES=%d ticks=0
                memory_limit() { echo 8; }
                measure_usage() { usage=%d; ((++ticks != 10)) || echo ${#running_jobs[@]} >count; }
                hold() { until [[ -s count ]]; do sleep 1; done; }
                for name in a b c d e; do job $name hold; done
                run_jobs && cat count
                """;
        assertEquals(expected + "\nexit 0", dev.summary(script.formatted(cores, usage)));
    }

    @Test
    void theLongestJobsStartFirst() {
        assertEquals(
                "slow [variant]\nnew\nfast\nexit 0",
                dev.summary(
                        """
                        printf '9\\tfast\\n100\\tslow\\n' >scripts/durations.tsv
                        for name in fast new 'slow [variant]'; do job "$name" true; done
                        longest_first
                        """));
    }

    @Test
    void jobsWithRealDeadlinesRunLastAndAlone() {
        assertEquals(
                "other other 1 1 2 2\nexit 0",
                dev.summary(
                        """
                        note() { echo $1 >>ran; command sleep 0.2; echo $1 >>ran; }
                        for seed in 1 2; do job_kind=alone job "deadlines [$seed]" note $seed; done
                        job other note other
                        run_jobs && xargs <ran
                        """));
    }

    @Test
    void aSetupJobIsNotCountedAndIsRepeated() {
        assertEquals(
                "setup test setup\n1 passed, 0 failed, 0 skipped\nexit 0",
                dev.summary(
                        """
                        note() { echo $1 >>ran; }
                        both() { job_kind=setup job a note setup; run_jobs; job b note test; run_jobs; }
                        counted eval 'both; both; xargs <ran'
                        """));
    }

    @Test
    void anInterruptionEndsEveryProcessOfAJob() {
        dev.run("exec &>/dev/null; job a flock lock sh -c \"kill $$; sleep 600\"; run_jobs");
        assertEquals("exit 0", dev.summary("test -e lock && flock --timeout 60 lock true"));
    }

    @Test
    void aResumedSoakKeepsItsSeedAndItsResults() {
        assertEquals("exit 130", dev.summary(SOAK));
        assertEquals(
                "FAILED b: exit status 1\n2 passed, 1 failed, 0 skipped\nexit 1",
                dev.summary(SOAK));
        assertRan("a (\\d+) b \\1 c \\1 c \\1");

        dev.run(SOAK);
        assertRan("a (\\d+) b \\1 c \\1 c \\1 a (?!\\1 )(\\d+) b \\2 c \\2");
    }

    @ParameterizedTest
    @CsvSource({"echo >>pom.xml", "WARREN_SEED=7"})
    void aSoakStartsAgainIfItsInputsChanged(String change) {
        dev.run(SOAK);
        dev.run(change + "\n" + SOAK);
        assertRan("(a \\d+ b \\d+ c \\d+ ?){2}");
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, '', kvm",
        "true, false, '', tcg",
        "false, true, '', tcg",
        "true, true, off, tcg"
    })
    void guestsUseKvmWhereItWorks(boolean hardware, boolean starts, String setting, String used) {
        String script =
                """
                . '%s/testing/systemtest/guest-architecture.sh'
                grep() { %s; }
                qemu=%s WARREN_GUEST_KVM=%s processor_options | cut -d ' ' -f 2
                """;
        assertEquals(
                used + "\nexit 0",
                dev.summary(script.formatted(Manual.ROOT, hardware, starts, setting)));
    }

    private void assertRan(String pattern) {
        String ran = dev.run("xargs <target/ran").out().strip();
        assertTrue(ran.matches(pattern), ran);
    }
}
