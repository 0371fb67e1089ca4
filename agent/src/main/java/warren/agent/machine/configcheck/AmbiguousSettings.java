// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.config.ParsedFile;
import warren.agent.base.config.ParsedFile.Assignment;
import warren.agent.base.config.Setting;
import warren.agent.base.config.SettingParsers;
import warren.agent.base.config.SettingValues;
import warren.agent.base.config.Settings;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.SettingsReport.LineProblem;
import warren.control.text.UserText;

/// Finds valid lines that may not do what their author meant. An agent starts despite them.
record AmbiguousSettings(ParsedFile file) {
    /// These words look like keywords, but `interface` and `proxy` read them as names.
    private static final Set<String> KEYWORDS = Set.of("auto", "default", "on", "off", "none");

    List<LineProblem> find() {
        List<LineProblem> found = new ArrayList<>();
        for (Assignment each : file.assignments()) {
            Stream.ofNullable(misread(each))
                    .forEach(it -> found.add(new LineProblem(each.line(), it)));
        }
        for (String key : Settings.names()) {
            Stream.ofNullable(overridden(Settings.named(key)))
                    .forEach(it -> found.add(new LineProblem(file.lineOf(key), it)));
        }
        return found;
    }

    /// The lines that are obsolete, or that have no effect without another setting.
    List<LineProblem> findUnused() {
        List<LineProblem> found = new ArrayList<>();
        for (Assignment each : file.assignments()) {
            Diagnosis unused =
                    switch (each.key()) {
                        case ParsedFile.OBSOLETE_KEY ->
                                at(each.line(), "has no effect")
                                        .because("`" + each.key() + "` is obsolete")
                                        .fix("remove line " + each.line());
                        case "websocket-url", "websocket-certificate" ->
                                lacking(each, Settings.WEBSOCKET);
                        case "websocket-key" -> lacking(each, Settings.WEBSOCKET_CERTIFICATE);
                        default -> null;
                    };
            Stream.ofNullable(unused).forEach(it -> found.add(new LineProblem(each.line(), it)));
        }
        return found;
    }

    private <T> @Nullable Diagnosis lacking(Assignment each, Setting<Optional<T>> needed) {
        if (file.values().get(needed).isPresent()
                || file.invalid().stream().anyMatch(it -> it.key().equals(needed.name()))) {
            return null;
        }
        return at(each.line(), "has no effect")
                .because("`%s` needs `%s`".formatted(each.key(), needed.name()))
                .fix("set `" + needed.name() + "`, or remove line " + each.line());
    }

    private @Nullable Diagnosis misread(Assignment each) {
        if (each.key().equals(Settings.TRUST.name())) {
            return SettingParsers.isEmptyList(each.value()) ? emptyTrust(each.line()) : null;
        }
        if (each.line() != file.lineOf(each.key())) {
            return null;
        }
        boolean keyword = KEYWORDS.contains(UserText.keyword(each.value()));
        return switch (each.key()) {
            case "key-rotation", "secret-rotation" ->
                    SettingParsers.isMinutesOrMonths(each.value()) ? months(each) : null;
            case "discovery" -> keywordAmongNetworks(each.line());
            case "interface" -> keyword ? name(each, "an interface") : null;
            case "proxy" -> keyword && !textOf(each).equals("off") ? name(each, "a host") : null;
            default -> null;
        };
    }

    /// A number above 12 more likely means minutes, because no interval exceeds a year.
    private Diagnosis months(Assignment each) {
        String used = textOf(each);
        String months = "for months, write the days, as in `%s = %s`".formatted(each.key(), used);
        String lowerCase = UserText.keyword(each.value());
        String minutes = "for minutes, write `%s = %s`".formatted(each.key(), lowerCase);
        Diagnosis found =
                at(each.line(), "can mean minutes or months")
                        .because(
                                "Warren reads `%s = %s` as %s"
                                        .formatted(each.key(), each.value(), used));
        return lowerCase.matches("0*([0-9]|1[0-2]) *m")
                ? found.fix(months).fix(minutes)
                : found.fix(minutes).fix(months);
    }

    /// `off` and `none` turn discovery off only if they stand alone.
    private @Nullable Diagnosis keywordAmongNetworks(int line) {
        for (String name : file.values().get(Settings.DISCOVERY)) {
            if (UserText.keyword(name).matches("on|off|none")) {
                return at(line, "uses a keyword as a name")
                        .because("Warren reads `" + name + "` as the name of a network")
                        .fix("remove `" + name + "` from line " + line)
                        .fix("to turn discovery off, write only `discovery = off`");
            }
        }
        return null;
    }

    private Diagnosis name(Assignment each, String kind) {
        return at(each.line(), "uses a keyword as a name")
                .because("Warren reads `%s` as the name of %s".formatted(each.value(), kind))
                .fix("remove line " + each.line() + " to use the default");
    }

    private @Nullable Diagnosis emptyTrust(int line) {
        if (file.values().get(Settings.TRUST).isEmpty()) {
            return null;
        }
        return at(line, "does not turn `trust` off")
                .because(
                        "`trust` lines add up, so Warren trusts "
                                + file.values().text(Settings.TRUST))
                .fix("remove either line " + line + " or the other `trust` lines");
    }

    /// The last line wins even for `serve` and `discovery`. If their lines added up, an upgrade
    /// would open ports and share containers that an existing file has never exposed.
    private @Nullable Diagnosis overridden(Setting<?> setting) {
        String key = setting.name();
        List<String> lost =
                file.assignmentsOf(key).stream()
                        .filter(it -> !alone(it).agreesWith(file.values(), setting))
                        .map(it -> String.valueOf(it.line()))
                        .toList();
        if (lost.isEmpty() || setting.equals(Settings.TRUST)) {
            return null;
        }
        String lines = (lost.size() == 1 ? "line " : "lines ") + String.join(", ", lost);
        Diagnosis found =
                at(file.lineOf(key), "overrides " + lines)
                        .because(
                                "Warren uses only `%s = %s`"
                                        .formatted(key, file.values().text(setting)));
        if (file.values().get(setting) instanceof List<?> used) {
            List<String> merged = itemsSinceTurnedOff(setting);
            if (merged.size() > Set.copyOf(used).size()) {
                String all = String.join(", ", merged);
                found = found.fix("replace these lines with `%s = %s`".formatted(key, all));
            }
        }
        return found.fix("keep only the `" + key + "` line that you want");
    }

    /// The items of the lines that follow the last empty list.
    private List<String> itemsSinceTurnedOff(Setting<?> setting) {
        Set<String> items = new LinkedHashSet<>();
        for (Assignment each : file.assignmentsOf(setting.name())) {
            List<?> listed = (List<?>) alone(each).get(setting);
            if (listed.isEmpty()) {
                items.clear();
            }
            listed.forEach(it -> items.add(it.toString()));
        }
        return List.copyOf(items);
    }

    private static SettingValues alone(Assignment each) {
        return SettingValues.DEFAULTS.with(Settings.named(each.key()), each.value());
    }

    private static String textOf(Assignment each) {
        return alone(each).text(Settings.named(each.key()));
    }

    private Diagnosis at(int line, String predicate) {
        return ProblemCode.SETTING_AMBIGUOUS.of(
                "line " + line + " of " + file.name() + " " + predicate);
    }
}
