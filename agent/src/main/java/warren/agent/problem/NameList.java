// SPDX-License-Identifier: Apache-2.0
package warren.agent.problem;

import java.util.Collection;
import java.util.stream.Collectors;

/// Names nodes or containers in a message that must stay short.
public final class NameList {
    private NameList() {}

    /// Returns the first `limit` names in alphabetical order, as in "a, b and 3 more".
    public static String of(Collection<String> names, int limit) {
        String first = names.stream().sorted().limit(limit).collect(Collectors.joining(", "));
        return names.size() > limit ? first + " and " + (names.size() - limit) + " more" : first;
    }
}
