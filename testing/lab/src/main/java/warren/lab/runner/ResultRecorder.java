// SPDX-License-Identifier: Apache-2.0
package warren.lab.runner;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import warren.lab.ProcessCost;

/// Writes the outcome of each test and the time of each class, in the format that
/// `scripts/results.sh` describes. Stack traces and each test's time go to standard output.
final class ResultRecorder implements TestExecutionListener {
    private static final int LONGEST_REASON = 200;

    /// In seconds.
    private record Clocks(double elapsed, double cpu) {
        static Clocks now() {
            return new Clocks(System.nanoTime() / 1e9, ProcessCost.ownCpuSeconds());
        }

        String since(Clocks start) {
            return String.format(
                    Locale.ROOT, "%.1f\t%.1f", elapsed - start.elapsed, cpu - start.cpu);
        }
    }

    private final TestPlan plan;
    private final PrintStream results;
    private final Map<TestIdentifier, Clocks> started = new HashMap<>();

    ResultRecorder(TestPlan plan, PrintStream results) {
        this.plan = plan;
        this.results = results;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        started.put(test, Clocks.now());
        System.out.println("started\t" + name(test));
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        record("skipped", test, reason);
    }

    /// A class or a parameterized method has an outcome of its own only if it did not succeed.
    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        String outcome =
                switch (result.getStatus()) {
                    case SUCCESSFUL -> "passed";
                    case ABORTED -> "skipped";
                    case FAILED -> "failed";
                };
        if (test.isTest() || !outcome.equals("passed")) {
            record(outcome, test, result.getThrowable().map(ResultRecorder::reason).orElse(""));
        }
        String times =
                name(test)
                        + "\t"
                        + Clocks.now().since(Objects.requireNonNull(started.remove(test)));
        if (depth(test) == 1) {
            results.println("class\t" + times);
        }
        System.out.println(outcome + "\t" + times);
        result.getThrowable().ifPresent(thrown -> thrown.printStackTrace(System.out));
    }

    private void record(String outcome, TestIdentifier test, String reason) {
        String shortened = reason.substring(0, Math.min(reason.length(), LONGEST_REASON));
        results.println(
                outcome + "\t" + name(test) + "\t" + shortened.replaceAll("\\p{Cntrl}", " "));
    }

    private static String reason(Throwable thrown) {
        return Objects.requireNonNullElse(thrown.getMessage(), thrown.getClass().getName());
    }

    /// For example `warren.net.IpAddressTest#parses(String)[2]`.
    private String name(TestIdentifier test) {
        TestIdentifier type = test;
        while (depth(type) > 1) {
            type = plan.getParent(type).orElseThrow();
        }
        String name = test.getLegacyReportingName();
        return type.equals(test) ? name : type.getLegacyReportingName() + "#" + name;
    }

    /// The engine has depth 0, and a top-level class has depth 1.
    private static int depth(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() - 1;
    }
}
