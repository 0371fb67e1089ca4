// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.bench.fleet.Testbed.Deaths;
import warren.bench.fleet.Testbed.Usage;
import warren.bench.fleet.members.FleetLayout;
import warren.lab.AgentCalls;
import warren.lab.Footprint;
import warren.lab.Resources;

/// `./dev bench fleet`: measures one real node in clusters of several sizes, and compares each
/// figure with its target. All clusters run side by side, and only one is disturbed at a time.
public final class FleetBenchmark {
    private static final int REACH_SECONDS = 20;
    private static final int IDLE_PERCENT = 2;
    private static final int IDLE_MIB = 130;

    /// For the simulated members to finish their first syncs, and for their JVM to compile.
    private static final Duration WARM_UP = Duration.ofSeconds(15);

    /// Longer than a suspicion lasts, so that a false one shows as a death.
    private static final Duration AFTERMATH = Duration.ofSeconds(15);

    /// For the real node to finish what the join has started, such as checking its paths.
    private static final Duration SETTLE = Duration.ofSeconds(45);

    /// Includes two full reconciliation passes.
    private static final Duration IDLE = Duration.ofSeconds(60);

    /// Which figures of a disturbance have a target.
    private enum Goal {
        REACH_IN_TIME,
        NO_FALSE_DEATH
    }

    private final List<Testbed> testbeds;
    private final Report report;

    private FleetBenchmark(List<Testbed> testbeds) {
        this.testbeds = testbeds;
        this.report = new Report(testbeds.stream().map(it -> it.size).toList());
    }

    public static void main(String[] arguments) throws InterruptedException {
        List<Integer> sizes = sizes(arguments);
        if (sizes == null) {
            System.err.printf(
                    "usage: testing/bench/fleet [MEMBERS...]    each from 2 to %d; default 1000%n",
                    FleetLayout.MAX_MEMBERS);
            System.exit(2);
            return;
        }
        String launcher = Objects.requireNonNull(System.getProperty("warren.launcher"));
        List<Testbed> testbeds = new ArrayList<>();
        try {
            sizes.forEach(size -> testbeds.add(new Testbed(launcher, size)));
            System.out.print("\n" + new FleetBenchmark(testbeds).run());
        } finally {
            Resources.closeAll(testbeds);
        }
    }

    /// In ascending order, starting with the reference of two members; null if an argument is
    /// invalid.
    static @Nullable List<Integer> sizes(String... arguments) {
        if (!Arrays.stream(arguments).allMatch(it -> it.matches("\\d{1,9}"))) {
            return null;
        }
        Stream<String> given = arguments.length == 0 ? Stream.of("1000") : Stream.of(arguments);
        List<Integer> sizes =
                Stream.concat(Stream.of(2), given.map(Integer::valueOf))
                        .distinct()
                        .sorted()
                        .toList();
        return sizes.getFirst() == 2 && sizes.getLast() <= FleetLayout.MAX_MEMBERS ? sizes : null;
    }

    private String run() throws InterruptedException {
        letPass(WARM_UP);
        disturb("Join", Disturbance.Join::new, Goal.REACH_IN_TIME);
        Thread.sleep(SETTLE);
        idle();
        CommandTimes.measure(testbeds, report);
        checkState();
        disturb("Key rotation", Disturbance.KeyRotation::new, Goal.NO_FALSE_DEATH);
        disturb("Reboot", Disturbance.Reboot::new, Goal.REACH_IN_TIME);
        checkState();
        disturb("Secret rotation", Disturbance.SecretRotation::new, Goal.NO_FALSE_DEATH);
        disturb("30% vanish", Disturbance.MassFailure::new, Goal.NO_FALSE_DEATH);
        return report.table();
    }

    private void disturb(String name, Function<Testbed, Disturbance> kind, Goal goal) {
        List<Disturbance> disturbances = testbeds.stream().map(kind).toList();
        List<Deaths> before = new ArrayList<>();
        List<Usage> used = new ArrayList<>();
        for (Disturbance disturbance : disturbances) {
            disturbance.testbed.awaitCalm();
            disturbance.prepare();
            before.add(disturbance.testbed.deaths());
            Usage start = disturbance.testbed.usage();
            disturbance.run();
            used.add(disturbance.testbed.usage().since(start));
        }
        Integer seconds = goal == Goal.REACH_IN_TIME ? REACH_SECONDS : null;
        report.figure(name + ", s", used, Usage::seconds, seconds);
        report.figure("  CPU of the agent, s", used, Usage::agent);
        report.figure("  CPU of the tunnel, s", used, Usage::tunnel);
        report.figure("  CPU of the simulated members, s", used, Usage::members);
        report.figure("  lag of their clock, s", used, Usage::lag);
        letPass(AFTERMATH);
        List<Deaths> deaths = new ArrayList<>();
        for (int i = 0; i < disturbances.size(); i++) {
            deaths.add(
                    testbeds.get(i).deaths().since(before.get(i), disturbances.get(i).vanished()));
        }
        reportDeaths(deaths, goal == Goal.NO_FALSE_DEATH ? 0 : null);
    }

    /// Waits until this much time has passed on the clock of all simulated members, which is slow
    /// while they are busy.
    private void letPass(Duration time) {
        List<Long> starts = testbeds.stream().map(it -> it.members.view().clockMillis()).toList();
        for (int i = 0; i < testbeds.size(); i++) {
            long endMillis = starts.get(i) + time.toMillis();
            testbeds.get(i).awaitMembers(time + " passes", view -> view.clockMillis() >= endMillis);
        }
    }

    private void reportDeaths(List<Deaths> deaths, @Nullable Integer limit) {
        report.figure(
                "  live members declared dead by the real node",
                deaths,
                it -> it.byRealNode().size(),
                limit);
        report.figure(
                "  members that declare the real node dead", deaths, Deaths::ofRealNode, limit);
        report.figure(
                "  false deaths among simulated members", deaths, Deaths::amongMembers, limit);
    }

    private void idle() throws InterruptedException {
        List<Usage> before = testbeds.stream().map(Testbed::usage).toList();
        Thread.sleep(IDLE);
        List<Usage> used =
                IntStream.range(0, testbeds.size())
                        .mapToObj(i -> testbeds.get(i).usage().since(before.get(i)))
                        .toList();
        report.figure("Idle agent, % of a core", used, it -> percent(it.agent(), it), IDLE_PERCENT);
        report.figure(
                "Idle agent, RSS in MiB", testbeds, it -> rss(it, Footprint.Role.AGENT), IDLE_MIB);
        report.figure("Idle tunnel, % of a core", used, it -> percent(it.tunnel(), it));
        report.figure("Idle tunnel, RSS in MiB", testbeds, it -> rss(it, Footprint.Role.TUNNEL));
        report.figure("Idle simulated members, % of a core", used, it -> percent(it.members(), it));
    }

    private static double percent(double cpuSeconds, Usage during) {
        return 100 * cpuSeconds / during.seconds();
    }

    private static double rss(Testbed testbed, Footprint.Role role) {
        return testbed.footprint(role).orElseThrow().rssKib() / 1024.0;
    }

    /// The figures mean little unless the real node is healthy and knows all names.
    private void checkState() {
        report.figure("Problems in warren status", testbeds, FleetBenchmark::problems, 0);
        report.figure("Names that the real node lacks", testbeds, FleetBenchmark::missingNames, 0);
    }

    private static int problems(Testbed testbed) {
        List<String> problems = testbed.node.ask(AgentCalls::status).problems();
        problems.forEach(System.err::println);
        return problems.size();
    }

    private static int missingNames(Testbed testbed) {
        int published = FleetLayout.NAMES_PER_MEMBER * (testbed.size - 1);
        return published - testbed.node.ask(AgentCalls::containers).size();
    }
}
