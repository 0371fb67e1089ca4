// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import warren.agent.naming.discovery.Description;
import warren.control.text.Spelling;

/// Finds the prefixes in `warren.share` that select nothing, but nearly select an unshared label or
/// variable. Any other unused prefix is no mistake: several services may have one value in common.
final class MisspeltPrefixes {
    /// Bounds the work for each label, because an image can choose `warren.share`.
    private static final int MAX_PREFIXES = 16;

    private static final int MAX_LENGTH = 64;

    private final List<String> prefixes;
    private final Set<String> near = new LinkedHashSet<>();

    MisspeltPrefixes(List<String> prefixes) {
        this.prefixes =
                prefixes.stream()
                        .filter(it -> it.length() <= MAX_LENGTH)
                        .limit(MAX_PREFIXES)
                        .toList();
    }

    /// @param name of a label or a variable, without its value
    void addUnshared(String name) {
        prefixes.stream().filter(it -> nearlyStarts(name, it)).forEach(near::add);
    }

    /// A short prefix such as `DB_` is one edit away from too many names.
    private static boolean nearlyStarts(String name, String prefix) {
        int edits = Math.min(2, (prefix.length() - 1) / 3);
        String typed = prefix.toLowerCase(Locale.ROOT);
        return IntStream.rangeClosed(
                        prefix.length() - edits, Math.min(prefix.length() + edits, name.length()))
                .mapToObj(length -> name.substring(0, length).toLowerCase(Locale.ROOT))
                .anyMatch(start -> Spelling.distance(typed, start) <= edits);
    }

    List<String> in(Description shared) {
        List<String> names =
                Stream.concat(shared.labels().keySet().stream(), shared.variables().stream())
                        .toList();
        return near.stream()
                .filter(prefix -> names.stream().noneMatch(it -> it.startsWith(prefix)))
                .toList();
    }
}
