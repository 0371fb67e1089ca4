// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import warren.websocket.HttpProxy;

/// Formats the values of settings in the syntax of `agent.conf`.
final class SettingText {
    private SettingText() {}

    static String of(Setting<?> setting, Object value) {
        return switch (value) {
            case Optional<?> optional ->
                    optional.map(it -> of(setting, it)).orElse(absent(setting));
            case List<?> list when list.isEmpty() -> "none";
            case List<?> list ->
                    list.stream().map(Object::toString).collect(Collectors.joining(", "));
            case Enum<?> choice -> word(choice);
            case Boolean on -> on ? "on" : "off";
            case Integer number when number == 0 -> "off";
            case Duration interval -> duration(interval);
            case String url when setting.equals(Settings.PROXY) -> proxy(url);
            default -> value.toString();
        };
    }

    static String word(Enum<?> choice) {
        return choice.name().toLowerCase(Locale.ROOT);
    }

    private static String absent(Setting<?> setting) {
        return switch (setting.name()) {
            case "websocket", "metrics", "key-rotation", "secret-rotation" -> "off";
            default -> "(not set)";
        };
    }

    private static String duration(Duration interval) {
        return term(interval.toDays(), "d")
                + term(interval.toHoursPart(), "h")
                + term(interval.toMinutesPart(), "m")
                + term(interval.toSecondsPart(), "s");
    }

    private static String term(long number, String unit) {
        return number == 0 ? "" : number + unit;
    }

    private static String proxy(String url) {
        if (url.isEmpty()) {
            return "off";
        }
        HttpProxy proxy = HttpProxy.parse(url);
        return "http://" + (proxy.credentials() == null ? "" : "(hidden)@") + proxy;
    }
}
