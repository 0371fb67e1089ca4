// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import java.util.List;
import java.util.stream.Stream;

/// Interprets the name of a node or container as a user typed it.
public final class NameText {
    /// Four times the longest DNS name.
    private static final int LIMIT = 1024;

    private NameText() {}

    /// The spellings to look up, most literal first, because a name may itself end in a dot or in
    /// the overlay's domain.
    public static List<String> spellings(String typed) {
        if (typed.length() > LIMIT) {
            return List.of(typed);
        }
        String clean = UserText.value(typed);
        String relative = clean.replaceFirst("\\.$", "");
        String local = relative.replaceFirst("(?i)\\.warren\\.internal$", "");
        return Stream.of(typed, clean, relative, local)
                .filter(each -> !each.isEmpty())
                .distinct()
                .toList();
    }

    /// The name without quotes, a final dot and the overlay's domain.
    public static String plain(String typed) {
        List<String> all = spellings(typed);
        return all.isEmpty() ? typed : all.getLast();
    }
}
