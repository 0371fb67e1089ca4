// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.text.RuleText;
import warren.control.text.Spelling;
import warren.control.text.UserText;

/// The clients that may connect to a container. Immutable.
///
/// @param entries empty for `none`
public record AccessRule(List<Entry> entries) {
    /// The option that holds a rule, in every engine.
    public static final String OPTION = "warren.allow";

    /// The rule `none`.
    public static final AccessRule CLOSED = new AccessRule(List.of());

    /// Of the normal form, so that `why` can quote all of it.
    private static final int MAX_LENGTH = 1500;

    private static final String NONE = "none";
    private static final String ANYONE = "*";
    private static final Pattern NAME =
            Pattern.compile("(?!.*[.]([.]|$))[a-z0-9_][a-z0-9_.-]{0,252}");

    private static final Pattern WARREN_KEY =
            Pattern.compile("(?is)\\W*(warren[.].*|.*war+[ae]n.?al+ow.*)");

    /// Twelve digits may be a container's short ID.
    private static final Pattern NUMERIC = Pattern.compile("(?![0-9]{12}$)[0-9.-]+");

    /// @param name of containers or devices on the same network, in lower case, or `*`
    public record Entry(String name, Ports ports) {
        public boolean isForAnyone() {
            return name.equals(ANYONE);
        }

        @Override
        public String toString() {
            return name + ports;
        }
    }

    public AccessRule {
        entries = List.copyOf(entries);
    }

    /// @throws IllegalArgumentException naming the entry that is wrong
    public static AccessRule parse(String text) {
        List<String> words =
                Stream.of(UserText.value(text).toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .filter(it -> !it.isEmpty())
                        .distinct()
                        .toList();
        if (words.isEmpty()) {
            throw new IllegalArgumentException(
                    "the access rule is empty; write `none` to admit nothing");
        }
        if (words.size() > RuleText.MAX_ENTRIES || String.join(", ", words).length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "the access rule exceeds %d entries or %d characters; give its clients a common alias"
                            .formatted(RuleText.MAX_ENTRIES, MAX_LENGTH));
        }
        return new AccessRule(
                words.equals(List.of(NONE))
                        ? List.of()
                        : words.stream().map(AccessRule::entry).distinct().toList());
    }

    /// Like [#parse], for the text of a request; null for null.
    public static @Nullable AccessRule ofRequest(@Nullable String text) throws RefusedException {
        try {
            return text == null ? null : parse(text);
        } catch (IllegalArgumentException e) {
            throw RefusedException.of(String.valueOf(e.getMessage()), null);
        }
    }

    /// Checks the name for which a request wants a rule, and returns it in lower case. It may be
    /// `*`.
    public static String subjectOf(String name) throws RefusedException {
        List<Entry> entries;
        try {
            entries = parse(name).entries();
        } catch (IllegalArgumentException _) {
            entries = List.of();
        }
        if (entries.size() != 1 || !entries.getFirst().ports().equals(Ports.ALL)) {
            throw Diagnosis.of(
                            "a rule is for one short name of a container or device, without a port, or for '*'")
                    .fix(
                            "name the server first, and then its clients with their ports",
                            "warren access set db web:5432,backup")
                    .refusal();
        }
        return entries.getFirst().name();
    }

    private static Entry entry(String word) {
        String name = word.split("[:/]", 2)[0];
        try {
            requireName(name);
            return new Entry(name, Ports.parse(word.substring(name.length())));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid entry \"" + word + "\" in the access rule: " + e.getMessage(), e);
        }
    }

    /// Whether an entry can have this name, other than `*`.
    public static boolean isName(String name) {
        try {
            requireName(name);
            return !name.equals(ANYONE);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static void requireName(String name) {
        if (name.equals(NONE)) {
            throw new IllegalArgumentException("`none` must be the whole rule");
        }
        if (NUMERIC.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "each entry starts with a name or *, not with an address or a port");
        }
        if (name.endsWith(".warren.internal")) {
            throw new IllegalArgumentException("write the name without .warren.internal");
        }
        if (!name.equals(ANYONE) && !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("expected * or a name of letters, digits and _.-");
        }
    }

    /// The rule among an engine's options; null if there is none.
    ///
    /// @throws IllegalArgumentException also for another option that is meant for Warren, because
    /// ignoring a misspelt one would leave the container open
    public static @Nullable AccessRule fromOptions(JsonNode options) {
        for (String key : options.propertyNames()) {
            if (!isOption(key) && isMeantForWarren(key)) {
                throw unknownOption(key);
            }
        }
        Optional<Boolean> _ = DataSet.isReplica(options);
        if (!options.has(OPTION)) {
            return null;
        }
        if (!options.path(OPTION).isString()) {
            throw new IllegalArgumentException(OPTION + " must be a string");
        }
        try {
            return parse(options.path(OPTION).stringValue());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(OPTION + ": " + e.getMessage(), e);
        }
    }

    /// Whether Warren has an option with this key, in every engine.
    public static boolean isOption(String key) {
        return key.equals(OPTION) || key.equals(DataSet.OPTION);
    }

    /// Whether the key of an option or label starts with `warren.`, or is a misspelling of
    /// [#OPTION].
    public static boolean isMeantForWarren(String key) {
        String clean = UserText.clean(key);
        return WARREN_KEY.matcher(clean).matches() || Spelling.resembles(clean, OPTION);
    }

    public static IllegalArgumentException unknownOption(String key) {
        return new IllegalArgumentException(
                "unknown option \""
                        + key
                        + "\"; Warren's options are "
                        + OPTION
                        + " and "
                        + DataSet.OPTION);
    }

    /// The names that the entries list, without `*`.
    public List<String> names() {
        return entries.stream()
                .filter(it -> !it.isForAnyone())
                .map(Entry::name)
                .distinct()
                .toList();
    }

    /// Whether there is no rule, or the rule is `*`.
    public static boolean admitsAll(@Nullable AccessRule rule) {
        return rule == null || rule.entries.equals(List.of(new Entry(ANYONE, Ports.ALL)));
    }

    /// The rule without spaces, for a command line.
    public String compactText() {
        return toString().replace(" ", "");
    }

    /// The normal form, which [#parse] reads.
    @Override
    public String toString() {
        return entries.isEmpty()
                ? NONE
                : entries.stream().map(Entry::toString).collect(Collectors.joining(", "));
    }
}
