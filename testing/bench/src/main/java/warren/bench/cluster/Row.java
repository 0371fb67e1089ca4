// SPDX-License-Identifier: Apache-2.0
package warren.bench.cluster;

import java.util.ArrayList;
import java.util.List;

/// The measurements, and their bounds for clusters of 10, 200, 1000 and 5000 nodes.
enum Row {
    JOIN("join", "all see all after one joined", "s", 3, 6, 10, 20),
    RESTART("restart", "all see all after a total restart", "s"),
    CRASH("crash", "a crash known to all", "s", 8, 10, 12, 20),
    HEAL("heal", "halves healed after the link returned", "s", 10, 12, 15, 30),
    IDLE("idle", "idle traffic a node, payload", "B/s", 300, 300, 400, 800),
    HANDSHAKES("idle", "handshakes a node, simulated", "1/s"),
    FORMULA("idle", "handshakes a node, computed", "1/s"),
    CPU("idle", "CPU of an idle node, simulation included", "ms/s"),
    NAME("names", "a new name known to all", "s", 3, 4, 5, 8),
    NEWCOMER("names", "all names known to a newcomer", "s"),
    NAMED("names", "idle traffic a node, 20 names each, payload", "B/s", 300, 300, 400, 800),
    DEATHS("loss", "false deaths at 5 % loss", "", 1, 1, 1, 1);

    private final String key;
    private final String title;
    private final String unit;
    private final double ten;
    private final double hundreds;
    private final double thousand;
    private final double thousands;

    /// A measurement without a bound.
    Row(String key, String title, String unit) {
        this(
                key,
                title,
                unit,
                Double.POSITIVE_INFINITY,
                Double.POSITIVE_INFINITY,
                Double.POSITIVE_INFINITY,
                Double.POSITIVE_INFINITY);
    }

    /// @param ten the value must stay below this with ten nodes; the other bounds are for 200, 1000
    ///     and 5000
    Row(
            String key,
            String title,
            String unit,
            double ten,
            double hundreds,
            double thousand,
            double thousands) {
        this.key = key;
        this.title = title;
        this.unit = unit;
        this.ten = ten;
        this.hundreds = hundreds;
        this.thousand = thousand;
        this.thousands = thousands;
    }

    String key() {
        return key;
    }

    String title() {
        return title;
    }

    String unit() {
        return unit;
    }

    static List<String> keys() {
        List<String> keys = new ArrayList<>();
        for (Row row : values()) {
            if (!keys.contains(row.key)) {
                keys.add(row.key);
            }
        }
        return keys;
    }

    /// The bound for the next larger cluster size in the table; infinite if there is none.
    double must(int size) {
        if (size <= 200) {
            return size <= 10 ? ten : hundreds;
        }
        if (size <= 5000) {
            return size <= 1000 ? thousand : thousands;
        }
        return Double.POSITIVE_INFINITY;
    }
}
