// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The checks of an access rule that both the commands and the agent make.
public final class RuleText {
    private static final Set<String> LIKE_A_WILDCARD = Set.of("all", "any", "anyone", "everyone");

    public static final int MAX_ENTRIES = 64;

    /// Of a network's rule, with a space after each comma.
    public static final int MAX_NETWORK_LENGTH = 700;

    private static final Pattern GENERATED_NAME = Pattern.compile("[a-z]+_[a-z]+[0-9]?");

    private RuleText() {}

    /// Whether `warren access set` accepts the size of a rule.
    ///
    /// @param rule with commas and without spaces
    public static boolean fitsNetwork(String rule) {
        return rule.split(",", -1).length <= MAX_ENTRIES
                && rule.replace(",", ", ").length() <= MAX_NETWORK_LENGTH;
    }

    /// A warning about the first entry such as `all` or `any:80`; null if there is none. These
    /// are valid container names, so reading them as `*` could open a container by mistake.
    public static @Nullable String wildcardWarning(String rule) {
        for (String entry : UserText.value(rule).toLowerCase(Locale.ROOT).split("[,\\s]+", -1)) {
            String name = entry.split("[:/]", 2)[0];
            if (LIKE_A_WILDCARD.contains(name)) {
                return "`"
                        + name
                        + "` in an access rule matches only a container or device of that name, whereas `*` matches anyone";
            }
        }
        return null;
    }

    /// Whether Docker may have generated the name for a container without `--name`, as it does
    /// `happy_turing`.
    public static boolean isGeneratedName(String name) {
        return GENERATED_NAME.matcher(name).matches();
    }
}
