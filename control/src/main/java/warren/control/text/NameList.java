// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/// Lists nodes, containers or addresses in a message.
public final class NameList {
    private NameList() {}

    /// Returns the first `limit` names in alphabetical order, as in "a, b and 3 more".
    public static String of(Collection<String> names, int limit) {
        String first = names.stream().sorted().limit(limit).collect(Collectors.joining(", "));
        return names.size() > limit ? first + " and " + (names.size() - limit) + " more" : first;
    }

    /// Returns every item in the given order, as in "a, b and c".
    public static String all(Collection<?> items) {
        List<String> names = items.stream().map(Object::toString).toList();
        return names.size() < 2
                ? String.join("", names)
                : String.join(", ", names.subList(0, names.size() - 1)) + " and " + names.getLast();
    }
}
