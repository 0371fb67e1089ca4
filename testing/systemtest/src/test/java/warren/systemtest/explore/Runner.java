// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.lab.LabException;

/// Runs one scenario on real nodes.
final class Runner {
    /// @param steps the scenario up to the step that failed
    record Failure(List<Step> steps, Violation violation) {}

    private final Options options;
    private final String name;
    private final @Nullable Path directory;
    private final Tally tally;
    private final StringBuilder journal = new StringBuilder();
    private final List<Failure> failures = new ArrayList<>();

    /// @param name labels the verbose output when several scenarios run at once
    /// @param directory receives the evidence of a failure; null to keep none
    Runner(Options options, String name, @Nullable Path directory, Tally tally) {
        this.options = options;
        this.name = name;
        this.directory = directory;
        this.tally = tally;
    }

    List<Failure> run(List<Step> steps) {
        World world = new World(options.release(), List.of());
        try (Testbed testbed = new Testbed();
                Injector injector = new Injector(testbed, new Operator(testbed));
                LeakJudge leaks = new LeakJudge(testbed)) {
            for (Step step : steps) {
                note(step.toString());
                List<Violation> violations = perform(testbed, injector, leaks, world, step);
                record(testbed, world, step, violations);
                if (violations.stream().anyMatch(Violation::endsScenario)) {
                    break;
                }
                world = world.after(step);
            }
        }
        if (directory != null && !failures.isEmpty()) {
            new Evidence(directory).write("steps", Step.format(steps));
            new Evidence(directory).write("journal", journal.toString());
        }
        return failures;
    }

    private List<Violation> perform(
            Testbed testbed, Injector injector, LeakJudge leaks, World world, Step step) {
        List<Violation> violations = new ArrayList<>();
        try {
            leaks.expect(world, world.after(step));
            switch (step.verb()) {
                case CHECK -> {
                    violations.addAll(
                            new Check(testbed, world, step, options.slack())
                                    .run(this::note, this::isKnown, tally));
                    violations.addAll(leaks.verdict(world));
                }
                case INJECT -> injector.inject(world, step);
                case REPAIR -> injector.repair(step);
                case SET -> violations.addAll(new Operator(testbed).set(world, step));
                default -> new Operator(testbed).perform(world, step);
            }
        } catch (LabException e) {
            violations.add(
                    new Violation(
                            Violation.Rule.STEP_FAILED,
                            Labels.of(step.verb()),
                            e.getMessage().lines().limit(4).collect(Collectors.joining(" | "))));
        }
        return violations;
    }

    /// Keeps the first violation of each signature, with the evidence of its step.
    private void record(Testbed testbed, World world, Step step, List<Violation> violations) {
        List<Step> steps = world.after(step).history();
        int known = failures.size();
        for (Violation violation : violations) {
            note("  FAILED " + violation);
            if (!isKnown(violation)) {
                failures.add(new Failure(steps, violation));
            }
        }
        if (directory != null && failures.size() > known) {
            note(
                    "  load average %.1f"
                            .formatted(
                                    ManagementFactory.getOperatingSystemMXBean()
                                            .getSystemLoadAverage()));
            new Evidence(directory.resolve("step-" + steps.size())).collect(testbed, world);
        }
    }

    private boolean isKnown(Violation violation) {
        return failures.stream()
                .anyMatch(it -> it.violation().signature().equals(violation.signature()));
    }

    private void note(String text) {
        String line = "%tT %s%n".formatted(System.currentTimeMillis(), text);
        journal.append(line);
        if (options.verbose()) {
            System.out.print(options.jobs() > 1 ? name + ": " + line : line);
        }
    }
}
