// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.lab.Await;

@Tag("root")
@Tag("alone")
final class ExploreTest {
    private static final String SCENARIOS = System.getProperty("warren.scenarios", "1");

    /// A fallback to WebSocket and a reboot, while an access rule must hold.
    private static final String FIXED =
            """
            node alder public websocket=443
            node birch symmetric
            node cedar public
            attach alder web also=red service=store
            attach birch job
            attach cedar db allow=job ports=some also=red service=store
            check
            inject birch drop-udp
            check watch=15
            repair birch drop-udp
            reboot cedar
            check
            """;

    @Test
    @Tag("long")
    void aFixedScenarioPasses(@TempDir Path directory) throws IOException {
        Path steps = Files.writeString(directory.resolve("fixed"), FIXED);
        assertPasses("--replay", steps.toString(), "--no-reduce", "--verbose");
    }

    @Test
    @Tag("soak")
    @Tag("explore")
    void newScenariosPass() {
        String seed = Long.toString(Math.abs(Long.getLong("warren.seed", 1)));
        assertPasses("--seed", seed, "--count", SCENARIOS, "--no-reduce");
    }

    private static void assertPasses(String... arguments) {
        List<String> lines = new CopyOnWriteArrayList<>();
        boolean passed = new Explore(Options.parse(arguments), lines::add).run();
        lines.forEach(System.out::println);
        assertTrue(passed, () -> String.join("\n", lines));
    }

    /// The judge is told of an access rule that does not exist, and not of the trusted LAN.
    @Test
    @Tag("long")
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
