// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// The response to `warren config show` and `warren config check`. It holds no credentials.
///
/// @param running whether the values are those of a running agent rather than those of the file
/// @param settings every setting. Invalid lines of the file do not count
/// @param problems what is wrong with the file now, in the order of its lines
public record SettingsReport(
        String file, boolean running, List<Value> settings, List<LineProblem> problems)
        implements Message {
    public SettingsReport {
        file = Printable.of(file);
        settings = List.copyOf(settings);
        problems = List.copyOf(problems);
    }

    /// Where a value comes from. The names are part of the API.
    public enum Source {
        DEFAULT,
        FILE,
        /// An option of `warren agent`.
        OPTION
    }

    /// @param afterRestart null unless a restart would succeed and change the value
    public record Value(String name, String value, Source source, @Nullable String afterRestart) {
        public Value {
            value = Printable.of(value);
            afterRestart = afterRestart == null ? null : Printable.of(afterRestart);
        }
    }

    /// @param line starts at 1; 0 for a problem of the whole file
    public record LineProblem(int line, @Inline Diagnosis diagnosis) {}

    public List<Diagnosis> diagnoses() {
        return problems.stream().map(LineProblem::diagnosis).toList();
    }

    /// The names of the settings that a restart would change.
    public List<String> pending() {
        return settings.stream().filter(it -> it.afterRestart != null).map(Value::name).toList();
    }
}
