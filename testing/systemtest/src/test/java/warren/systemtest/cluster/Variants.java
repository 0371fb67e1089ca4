// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import java.util.List;

/// Arguments for a test that repeats an expensive scenario, for example with each earlier release.
final class Variants {
    private Variants() {}

    /// All variants in `./dev soak large`, and otherwise the one that the seed selects. The class
    /// needs the tag `scalable`.
    static <T> List<T> of(List<T> all) {
        return Boolean.getBoolean("warren.allVariants")
                ? all
                : List.of(all.get(Math.floorMod(Long.getLong("warren.seed", 1), all.size())));
    }
}
