// SPDX-License-Identifier: Apache-2.0
package warren.agent.setting;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The value of each [Setting]. Immutable.
///
/// @param values by name. Omits the settings that have their default value
public record SettingValues(Map<String, Object> values) {
    public static final SettingValues DEFAULTS = new SettingValues(Map.of());

    @SuppressWarnings("unchecked") // only the setting's own parser supplies its value
    public <T> T get(Setting<T> setting) {
        return (T) values.getOrDefault(setting.name(), setting.defaultValue());
    }

    /// @throws IllegalArgumentException if the text is invalid
    public <T> SettingValues with(Setting<T> setting, String text) {
        Map<String, Object> next = new TreeMap<>(values);
        next.put(setting.name(), setting.parser().apply(get(setting), text));
        next.remove(setting.name(), setting.defaultValue());
        return new SettingValues(Map.copyOf(next));
    }

    public SettingValues without(Setting<?>... settings) {
        Map<String, Object> next = new TreeMap<>(values);
        Stream.of(settings).map(Setting::name).forEach(next::remove);
        return new SettingValues(Map.copyOf(next));
    }

    @Override
    public String toString() {
        Map<String, Object> shown = new TreeMap<>(values);
        shown.replace(Settings.PROXY.name(), "(hidden)"); // it may hold a password
        return shown.toString();
    }
}
