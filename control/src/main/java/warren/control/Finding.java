// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// A problem that a health check found.
///
/// @param code identifies the kind of problem, and is stable across releases
/// @param command a shell command that applies the remedy, to be run as root on `node`; null if
///     there is none
/// @param node the name of the node that has the problem; null for the node that reports it
public record Finding(
        String code, String cause, String remedy, @Nullable String command, @Nullable String node)
        implements Message {
    public Finding {
        code = Printable.of(code);
        cause = Printable.of(cause);
        remedy = Printable.of(remedy);
        command = command == null ? null : Printable.of(command);
        node = node == null ? null : Printable.of(node);
    }

    /// The problem as one human-readable line.
    public String line() {
        return (node == null ? "" : "on " + node + ", ")
                + cause
                + "; "
                + remedy
                + (command == null ? "" : ": " + command);
    }
}
