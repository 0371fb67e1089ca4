// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The value of each [Setting]. Immutable.
///
/// @param values by name. Omits the settings that have their default value
public record SettingValues(Map<String, Object> values) {
    public static final SettingValues DEFAULTS = new SettingValues(Map.of());

    @SuppressWarnings("unchecked") // withValue checks the type of each value
    public <T> T get(Setting<T> setting) {
        return (T) values.getOrDefault(setting.name(), setting.defaultValue());
    }

    /// @throws IllegalArgumentException if the text is invalid
    public <T> SettingValues with(Setting<T> setting, String text) {
        return withValue(setting, setting.parser().apply(get(setting), text));
    }

    public <T> SettingValues withValue(Setting<T> setting, T value) {
        Map<String, Object> next = new TreeMap<>(values);
        next.put(setting.name(), value);
        next.remove(setting.name(), setting.defaultValue());
        return new SettingValues(Map.copyOf(next));
    }

    /// Whether a setting has the same effect in both. The order of ports and subnets has no effect.
    public boolean agreesWith(SettingValues other, Setting<?> setting) {
        if (List.of(Settings.SERVE, Settings.SERVE_NODES, Settings.TRUST).contains(setting)) {
            return Set.copyOf((List<?>) get(setting))
                    .equals(Set.copyOf((List<?>) other.get(setting)));
        }
        return get(setting).equals(other.get(setting));
    }

    /// The value as a user would write it, without credentials.
    public String text(Setting<?> setting) {
        return SettingText.of(setting, get(setting));
    }

    @Override
    public String toString() {
        Map<String, Object> shown = new TreeMap<>(values);
        shown.replace(Settings.PROXY.name(), "(hidden)"); // it may hold a password
        return shown.toString();
    }
}
