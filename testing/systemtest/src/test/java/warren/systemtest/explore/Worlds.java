// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

/// Builds models for unit tests.
final class Worlds {
    static final String EPHEMERAL = "public forget-after=30";

    private Worlds() {}

    /// @param text steps, separated by semicolons
    static List<Step> steps(String text) {
        return Step.parseAll(text.replace(';', '\n'));
    }

    /// A public node `alder`, and `birch` and `cedar`, with the containers `a`, `b` and `c`.
    static World cluster(String alderOptions, String birch, String cedar, String then) {
        List<Step> steps =
                steps(
                        "node alder public %s; node birch %s; node cedar %s; attach alder a; attach birch b; attach cedar c; check; %s"
                                .formatted(alderOptions, birch, cedar, then));
        assertEquals(steps, Preconditions.prune(Release.CURRENT, steps));
        return new World(Release.CURRENT, steps);
    }

    static World lan(String then) {
        return cluster("", "public", "public", then);
    }

    /// Like [#lan], but `birch` is ephemeral.
    static World ephemeral(String then) {
        return cluster("", EPHEMERAL, "public", then);
    }

    static Flow flow(World world, String from, String to) {
        return new Flow(world.workload(from), world.workload(to));
    }
}
