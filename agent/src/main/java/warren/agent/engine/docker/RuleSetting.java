// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.agent.machine.container.AccessRule;
import warren.agent.naming.discovery.Description;
import warren.agent.naming.discovery.ShareLabel;
import warren.control.text.Spelling;
import warren.control.text.UserText;

/// What a container's labels, or the options of one of its connections, say about its access rule.
sealed interface RuleSetting {

    /// Docker adds options with this prefix itself.
    String DOCKER_PREFIX = "com.docker.";

    /// Labels that are about something else than access: variants of `warren.share`, and the labels
    /// that Warren puts on the containers of the discovery socket and on networks.
    Pattern OTHER_LABEL =
            Pattern.compile("(?is)(?!.*al+ow)\\W*warren.?shar.*|warren[.](node|managed|replica)");

    record Absent() implements RuleSetting {}

    record Valid(AccessRule rule) implements RuleSetting {}

    /// The container must stay closed, because the user may have meant any rule.
    record Invalid(String reason) implements RuleSetting {}

    /// Whether the user may have meant to keep any client out.
    default boolean restricts() {
        return this instanceof Valid(AccessRule rule)
                ? !AccessRule.admitsAll(rule)
                : this instanceof Invalid;
    }

    /// The rule among the options of Warren's driver; null if there is none.
    ///
    /// @throws IllegalArgumentException also for any other option that is not Docker's own
    static @Nullable AccessRule parseOptions(JsonNode options) {
        for (String key : options.propertyNames()) {
            if (!AccessRule.isOption(key) && !key.startsWith(DOCKER_PREFIX)) {
                throw AccessRule.unknownOption(key);
            }
        }
        requireComplete(options.path(AccessRule.OPTION).stringValue(""));
        return AccessRule.fromOptions(options);
    }

    static RuleSetting ofOptions(JsonNode options) {
        try {
            AccessRule rule = parseOptions(options);
            return rule == null ? new Absent() : new Valid(rule);
        } catch (IllegalArgumentException e) {
            return invalid("its connection has a wrong option: " + e.getMessage());
        }
    }

    /// A misspelt label beats a correct one, which may come from the image.
    static RuleSetting ofLabels(JsonNode labels) {
        for (String key : labels.propertyNames()) {
            if (isMisspeltLabel(key)) {
                return invalid("Warren does not know the label \"" + key + "\"");
            }
        }
        if (!labels.has(AccessRule.OPTION)) {
            return new Absent();
        }
        try {
            String text = labels.path(AccessRule.OPTION).stringValue("");
            requireComplete(text);
            return new Valid(AccessRule.parse(text));
        } catch (IllegalArgumentException e) {
            return invalid("the label " + AccessRule.OPTION + " is wrong: " + e.getMessage());
        }
    }

    /// Whether Warren does not know a label that may be meant to restrict access.
    static boolean isMisspeltLabel(String key) {
        return !key.equals(AccessRule.OPTION)
                && AccessRule.isMeantForWarren(key)
                && !OTHER_LABEL.matcher(key).matches()
                && !Spelling.resembles(key, ShareLabel.NAME);
    }

    /// [BoundedText] truncates a longer text, which could turn `web:5432` into `web`.
    private static void requireComplete(String rule) {
        if (rule.length() > Description.MAX_BYTES) {
            throw new IllegalArgumentException("the access rule is too long");
        }
    }

    private static RuleSetting invalid(String reason) {
        return new Invalid(UserText.shorten(reason));
    }
}
