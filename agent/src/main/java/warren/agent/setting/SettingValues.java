// SPDX-License-Identifier: Apache-2.0
package warren.agent.setting;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The value of each [Setting]. Immutable.
public class SettingValues {
    /// By name. Omits the settings that have their default value.
    private final Map<String, Object> values = new TreeMap<>();

    public SettingValues() {}

    protected SettingValues(SettingValues other) {
        values.putAll(other.values);
    }

    @SuppressWarnings("unchecked") // only the setting's own parser supplies its value
    public final <T> T get(Setting<T> setting) {
        return (T) values.getOrDefault(setting.name(), setting.defaultValue());
    }

    /// @throws IllegalArgumentException if the text is invalid
    public final <T> SettingValues with(Setting<T> setting, String text) {
        SettingValues next = new SettingValues(this);
        next.values.put(setting.name(), setting.parser().apply(get(setting), text));
        next.values.remove(setting.name(), setting.defaultValue());
        return next;
    }

    public final SettingValues without(Setting<?>... settings) {
        SettingValues next = new SettingValues(this);
        Stream.of(settings).map(Setting::name).forEach(next.values::remove);
        return next;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof SettingValues settings && values.equals(settings.values);
    }

    @Override
    public final int hashCode() {
        return values.hashCode();
    }

    @Override
    public final String toString() {
        Map<String, Object> shown = new TreeMap<>(values);
        shown.replace(Settings.PROXY.name(), "(hidden)"); // it may hold a password
        return shown.toString();
    }
}
