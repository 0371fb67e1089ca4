// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import java.util.List;
import java.util.Random;

/// Chooses values at the limits of their types.
public record ExtremeValues(Random random) {
    public long positive() {
        return pick(1L, 1L << random.nextInt(63), Long.MAX_VALUE - 1, Long.MAX_VALUE);
    }

    public long number() {
        return pick(0L, -1L, Long.MIN_VALUE, positive());
    }

    public int integer() {
        return pick(0, 1, -1, 0xffff, 0x10000, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @SafeVarargs
    public final <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
