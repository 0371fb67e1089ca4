// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// `./dev explore`: runs scenarios, prints a line for each, and reduces those that fail.
public final class Explore {
    private static final int REDUCTION_RUNS = 16;

    private final Options options;
    private final Consumer<String> out;
    private final List<List<Step>> replays;
    private final Tally tally = new Tally();
    private final long start = System.nanoTime();
    private final AtomicLong next = new AtomicLong();
    private final AtomicInteger passed = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();

    /// @throws IllegalArgumentException if a file to replay is unreadable or invalid
    Explore(Options options, Consumer<String> out) {
        this.options = options;
        this.out = out;
        replays = options.replays().stream().map(this::read).toList();
    }

    public static void main(String[] arguments) {
        if (List.of(arguments).contains("--help")) {
            System.out.print(Options.USAGE);
            return;
        }
        try {
            System.exit(new Explore(Options.parse(arguments), System.out::println).run() ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println("explore: " + e.getMessage() + "; see ./dev explore --help");
            System.exit(2);
        }
    }

    private List<Step> read(Path file) {
        World world = new World(options.release(), List.of());
        try {
            for (Step step : Step.parseAll(Files.readString(file))) {
                if (!new Preconditions(world).permit(step)) {
                    throw new IllegalArgumentException(
                            file + ": the earlier steps do not permit '" + step + "'");
                }
                world = world.after(step);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file, e);
        }
        if (world.history().isEmpty()) {
            throw new IllegalArgumentException(file + " has no steps");
        }
        return world.history();
    }

    /// @return whether all scenarios passed
    boolean run() {
        try (ExecutorService threads = Executors.newFixedThreadPool(options.jobs())) {
            Stream.generate(() -> CompletableFuture.runAsync(this::work, threads))
                    .limit(options.jobs())
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        if (!options.print()) {
            out.accept(tally.toString());
            out.accept(passed + " passed, " + failed + " failed");
        }
        return failed.get() == 0;
    }

    private void work() {
        while ((options.keepGoing() || failed.get() == 0)
                && since(start).toMinutes() < options.minutes()) {
            long index = next.getAndIncrement();
            if (index >= options.count()) {
                return;
            }
            if (replays.isEmpty()) {
                long seed = options.seed() + index;
                explore("seed " + seed, Generator.scenario(seed, options.release()));
            } else {
                int file = (int) (index % replays.size());
                explore("replay " + options.replays().get(file).getFileName(), replays.get(file));
            }
        }
    }

    private void explore(String name, List<Step> steps) {
        if (options.print()) {
            out.accept("# " + name + "\n" + Step.format(steps));
            return;
        }
        long began = System.nanoTime();
        Path directory =
                options.output()
                        .resolve(
                                "%s-%2$tH%2$tM%2$tS%2$tL"
                                        .formatted(
                                                name.replace(' ', '-'), System.currentTimeMillis()))
                        .normalize();
        List<Runner.Failure> failures = new Runner(options, name, directory, tally).run(steps);
        (failures.isEmpty() ? passed : failed).incrementAndGet();
        StringBuilder report =
                new StringBuilder(
                        "%s %s in %d s: %s"
                                .formatted(
                                        name,
                                        failures.isEmpty() ? "passed" : "FAILED",
                                        since(began).toSeconds(),
                                        summary(steps)));
        failures.forEach(
                it ->
                        report.append(
                                "\n  step %d: %s".formatted(it.steps().size(), it.violation())));
        out.accept(
                failures.isEmpty()
                        ? report.toString()
                        : report + "\n" + replayCommand(directory.resolve("steps")));
        if (!failures.isEmpty() && options.reduce()) {
            reduce(name, failures.getFirst(), directory);
        }
    }

    private void reduce(String name, Runner.Failure failure, Path directory) {
        String signature = failure.violation().signature();
        out.accept("%s: reducing, in up to %d runs".formatted(name, REDUCTION_RUNS));
        List<Step> reduced =
                Reducer.reduce(
                        options.release(),
                        failure.steps(),
                        REDUCTION_RUNS,
                        steps ->
                                new Runner(options, name, null, new Tally())
                                        .run(steps).stream()
                                                .anyMatch(
                                                        it ->
                                                                it.violation()
                                                                        .signature()
                                                                        .equals(signature)));
        new Evidence(directory)
                .write("reduced", "# " + name + ": " + signature + "\n" + Step.format(reduced));
        out.accept(
                "%s: %s in %d steps\n%s%s"
                        .formatted(
                                name,
                                signature,
                                reduced.size(),
                                Step.format(reduced).indent(4),
                                replayCommand(directory.resolve("reduced"))));
    }

    private String replayCommand(Path file) {
        return "  ./dev explore --no-reduce --replay "
                + file
                + (options.release().equals(Release.CURRENT)
                        ? ""
                        : " --release " + options.release().name());
    }

    private static String summary(List<Step> steps) {
        return steps.stream()
                .flatMap(
                        step ->
                                switch (step.verb()) {
                                    case NODE ->
                                            Stream.of(
                                                    (step.options().containsKey("forget-after")
                                                                    ? "ephemeral-"
                                                                    : "")
                                                            + step.subject());
                                    case INJECT -> Stream.of(step.subject());
                                    case CHECK, REPAIR, ATTACH, LEAVE -> Stream.empty();
                                    default -> Stream.of(Labels.of(step.verb()));
                                })
                .collect(Collectors.joining(" "));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
