// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GeneratorTest {
    private static final long SEED = Long.getLong("warren.seed", 1);

    @Test
    void scenariosAreRepeatableAndEndFullyConnected() {
        for (long seed = SEED; seed < SEED + 50; seed++) {
            List<Step> steps = Generator.scenario(seed, Release.CURRENT);
            String message = "seed " + seed;
            assertEquals(steps, Generator.scenario(seed, Release.CURRENT), message);
            assertEquals(steps, Step.parseAll(Step.format(steps)), message);
            World world = new World(Release.CURRENT, steps);
            assertTrue(world.isFaultless(), message);
            assertTrue(world.pairs().stream().allMatch(new Connectivity(world)::supports), message);
        }
    }

    @Test
    void everyKindOfStepOccurs() {
        Set<String> missing =
                Stream.<Enum<?>[]>of(Step.Verb.values(), FaultKind.values(), Uplink.values())
                        .flatMap(Stream::of)
                        .map(Labels::of)
                        .collect(Collectors.toSet());
        missing.add(Release.LAST.name());
        for (long seed = 0; seed < 2000 && !missing.isEmpty(); seed++) {
            List.of(Step.format(Generator.scenario(seed, Release.CURRENT)).split("[\\s=]", -1))
                    .forEach(missing::remove);
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    void replicasSecondNetworksAndLongRoundTripsAreCommon() {
        List<String> scenarios =
                LongStream.range(0, 100)
                        .mapToObj(seed -> Step.format(Generator.scenario(seed, Release.CURRENT)))
                        .toList();
        for (String pattern :
                List.of("service=web.*service=web", "also=", "ports=some", "millis=[0-9]{4}")) {
            long count =
                    scenarios.stream().filter(it -> it.matches("(?s).*" + pattern + ".*")).count();
            assertTrue(count >= 12, pattern + " occurs in " + count);
        }
    }

    @Test
    void checksOftenWaitForEachCaseOfExpiry() {
        List<String> cases = new ArrayList<>();
        for (long seed = 0; seed < 200; seed++) {
            List<Step> steps = Generator.scenario(seed, Release.CURRENT);
            for (int i = 0; i < steps.size(); i++) {
                if (steps.get(i).options().containsKey("until")) {
                    cases.addAll(expiryCases(new World(Release.CURRENT, steps.subList(0, i))));
                }
            }
        }
        for (String name : List.of("vanished", "stopped agent", "cut off")) {
            assertTrue(Collections.frequency(cases, name) >= 8, name + " in " + cases);
        }
    }

    private static Set<String> expiryCases(World world) {
        Set<String> cases = new HashSet<>();
        for (Node peer : world.nodes().stream().filter(Node::isEphemeral).toList()) {
            for (Node other : world.nodes()) {
                String observer = other.name();
                if (other.equals(peer) || !world.agentRuns(observer)) {
                    continue;
                }
                Expiry.Listing listing = new Expiry(world).listing(observer, peer.name());
                if (listing == Expiry.Listing.EXPIRES) {
                    cases.add("vanished");
                } else if (listing == Expiry.Listing.ALWAYS && !world.agentRuns(peer.name())) {
                    cases.add("stopped agent");
                } else if (listing == Expiry.Listing.ALWAYS
                        && world.has(observer, FaultKind.UPLINK_DOWN, FaultKind.DROP_ALL)) {
                    cases.add("cut off");
                }
            }
        }
        return cases;
    }

    @Test
    void aTestedReleaseRunsOnAllNodes() {
        for (long seed = SEED; seed < SEED + 50; seed++) {
            String text = Step.format(Generator.scenario(seed, Release.LAST));
            assertTrue(text.startsWith("node alder"), "seed " + seed);
            assertFalse(
                    text.matches("(?s).*(release|upgrade|also|service).*"),
                    "seed " + seed + "\n" + text);
        }
    }

    @Test
    void malformedStepsAreRefused() {
        for (String line :
                List.of(
                        "fly alder",
                        "reboot",
                        "reboot a b",
                        "reboot a;b",
                        "check watch=x",
                        "check at=host",
                        "check until=dawn",
                        "node a public forget-after=0",
                        "inject a drop-udp direction=up")) {
            assertThrows(IllegalArgumentException.class, () -> Step.parse(line), line);
        }
    }

    @Test
    void damagedScenariosAreRefusedOrUnderstood() {
        for (long seed = SEED; seed < SEED + 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            char[] text = Step.format(Generator.scenario(seed, Release.CURRENT)).toCharArray();
            text[random.nextInt(text.length)] = text[random.nextInt(text.length)];
            try {
                List<Step> steps =
                        Preconditions.prune(Release.CURRENT, Step.parseAll(new String(text)));
                assertEquals(steps, Step.parseAll(Step.format(steps)), "seed " + seed);
            } catch (IllegalArgumentException e) {
                assertFalse(e.getMessage().isBlank(), "seed " + seed);
            }
        }
    }
}
