// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

final class ScenarioTest {
    private static final List<String> RAN = new ArrayList<>();
    private static String failing = "";

    /// Its name keeps Surefire and the class path scan from running it.
    @Scenario
    static final class Steps {
        @Test
        @Order(1)
        void first() {
            ran("first");
        }

        @Test
        @Order(2)
        @Tag("long")
        void slow() {
            ran("slow");
        }

        @Test
        @Order(3)
        void third() {
            ran("third");
        }

        @Test
        @Order(4)
        @Tag("long")
        void slowLast() {
            ran("slowLast");
        }

        private static void ran(String step) {
            RAN.add(step);
            assertNotEquals(failing, step);
        }
    }

    @Test
    void aStepSelectedAloneRunsAfterTheEarlierOnes() {
        assertEquals(0, failures("", "third"));
        assertEquals(List.of("first", "third"), RAN);
    }

    @Test
    void aLongStepAlsoGetsTheLongOnes() {
        assertEquals(0, failures("", "slowLast"));
        assertEquals(List.of("first", "slow", "third", "slowLast"), RAN);
    }

    @Test
    void noStepRunsTwice() {
        assertEquals(0, failures("", "third", "slowLast", "first", "slow"));
        assertEquals(List.of("first", "slow", "third", "slowLast"), RAN);
    }

    @Test
    void aFailedStepFailsTheLaterOnesWithoutRunningThem() {
        assertEquals(2, failures("first", "first", "third"));
        assertEquals(List.of("first"), RAN);
    }

    @Test
    void aFailureInAnUnselectedStepFailsTheSelectedOne() {
        assertEquals(1, failures("first", "third"));
        assertEquals(List.of("first"), RAN);
    }

    private static long failures(String failingStep, String... selected) {
        RAN.clear();
        failing = failingStep;
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(
                                        Stream.of(selected)
                                                .map(step -> selectMethod(Steps.class, step))
                                                .toList())
                                .build(),
                        listener);
        return listener.getSummary().getTestsFailedCount();
    }
}
