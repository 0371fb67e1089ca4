// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// How enum constants appear in a step list: `ROTATE_KEY` is `rotate-key`.
final class Labels {
    private Labels() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E>> E parse(Class<E> type, String label) {
        List<String> labels = Stream.of(type.getEnumConstants()).map(Labels::of).toList();
        if (!labels.contains(label)) {
            throw new IllegalArgumentException("'" + label + "' is not one of " + labels);
        }
        return type.getEnumConstants()[labels.indexOf(label)];
    }
}
