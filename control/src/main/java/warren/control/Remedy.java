// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;
import warren.control.text.UserText;

/// One thing that the user can do about a problem.
///
/// @param text an instruction without a full stop, such as "start the agent on web-2"
/// @param command a shell command to copy; null if there is none
/// @param automatic whether a program may run the command, as root on the node that has the
///     problem. Such a command has no placeholder, needs no judgement and repairs the problem
public record Remedy(String text, @Nullable String command, boolean automatic) implements Message {
    public Remedy {
        text = Printable.of(UserText.shorten(text));
        command = command == null ? null : Printable.of(command);
    }

    public static Remedy of(String text) {
        return new Remedy(text, null, false);
    }

    public static Remedy of(String text, String command) {
        return new Remedy(text, command, false);
    }

    /// The instruction and its command in one line.
    public String line() {
        return command == null ? text : text + ": `" + command + "`";
    }

    /// Joins remedies for a log message, or for a JSON field that holds a single string.
    public static String join(List<Remedy> remedies) {
        return remedies.stream().map(Remedy::line).collect(Collectors.joining("; "));
    }
}
