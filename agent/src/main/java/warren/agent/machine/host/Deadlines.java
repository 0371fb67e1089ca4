// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

/// Compares times of [Host#nanoTime], which may wrap around.
public final class Deadlines {
    private Deadlines() {}

    public static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }
}
