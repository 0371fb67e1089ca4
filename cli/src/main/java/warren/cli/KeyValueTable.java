// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import warren.control.ReportText;

/// Prints names and values in two columns. Confined to the command that prints it.
final class KeyValueTable {
    private final List<String> names = new ArrayList<>();
    private final List<String> values = new ArrayList<>();

    /// Adds a line, unless there is no value.
    void add(String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            names.add(name);
            values.add(value);
        }
    }

    void print(PrintStream out) {
        print((label, value) -> out.println(label + value));
    }

    /// Wraps the values.
    void print(ReportText report) {
        print(report::paragraph);
    }

    private void print(BiConsumer<String, String> line) {
        int width = names.stream().mapToInt(String::length).max().orElse(0);
        for (int i = 0; i < names.size(); i++) {
            line.accept(
                    names.get(i) + " ".repeat(width - names.get(i).length() + 2), values.get(i));
        }
    }
}
