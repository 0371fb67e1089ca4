// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.lab.Await;

@Tag("root")
@Tag("long")
final class ExploreTest {
    private static final String SCENARIOS = System.getProperty("warren.scenarios", "3");

    /// Other test classes run at the same time, so the deadlines are extended.
    @Test
    void newScenariosPass() {
        String seed = Long.toString(Math.abs(Long.getLong("warren.seed", 1)));
        List<String> lines = new CopyOnWriteArrayList<>();
        Options options =
                Options.parse(
                        "--seed", seed, "--count", SCENARIOS, "--slack", "120", "--no-reduce");
        assertTrue(new Explore(options, lines::add).run(), () -> String.join("\n", lines));
    }

    /// The judge is told of an access rule that does not exist, and not of the trusted LAN.
    @Test
    void leaksAreNoticed() {
        String cluster = "node alder public; node birch public; attach alder a; attach birch b";
        World believed = new World(Release.CURRENT, Worlds.steps(cluster + " allow=none"));
        try (Testbed testbed = new Testbed();
                LeakJudge judge = new LeakJudge(testbed)) {
            World real = new World(Release.CURRENT, List.of());
            for (Step step : Worlds.steps(cluster + "; trust alder; trust birch")) {
                new Operator(testbed).perform(real, step);
                real = real.after(step);
            }
            judge.expect(believed, believed);
            Set<String> seen = new TreeSet<>();
            Await.until(
                    "both leaks are reported",
                    Await.TIMEOUT,
                    () -> {
                        judge.verdict(believed).forEach(it -> seen.add(it.signature()));
                        return seen.equals(Set.of("forbidden/udp", "plaintext"));
                    },
                    seen::toString);
        }
    }
}
