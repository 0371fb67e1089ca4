// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import warren.control.text.Spelling;

/// Suggests a setting in place of an unknown one.
public final class SettingNames {
    private static final List<String> ALL = Settings.names();

    private static final int MAX_COMPARED = 64;

    private SettingNames() {}

    /// Names the closest setting, and lists all if the key is more than a typing error away.
    static String describeUnknown(String key) {
        String message = "unknown setting; the closest is " + closest(key);
        return isTypingError(key)
                ? message
                : message + "; valid settings are " + String.join(", ", ALL);
    }

    public static boolean isTypingError(String key) {
        return key.length() <= MAX_COMPARED && Spelling.distance(key, closest(key)) <= 2;
    }

    public static String closest(String key) {
        String typed = key.substring(0, Math.min(key.length(), MAX_COMPARED));
        ToDoubleFunction<String> editsPerCharacter =
                name ->
                        (double) Spelling.distance(typed, name)
                                / Math.max(typed.length(), name.length());
        List<String> completions = ALL.stream().filter(name -> name.startsWith(typed)).toList();
        return Collections.min(
                completions.size() == 1 ? completions : ALL,
                Comparator.comparingDouble(editsPerCharacter));
    }
}
