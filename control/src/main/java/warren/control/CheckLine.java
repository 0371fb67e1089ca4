// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import warren.control.text.Printable;

/// One check in a connectivity diagnosis of nodes or containers.
///
/// @param node the name of the node that ran the check
/// @param about what it checked, in a word or two
/// @param text what it found, from its point of view ("this host"); if bad, also what to do
public record CheckLine(String node, String about, State state, String text) implements Message {
    /// An explanation has about thirty.
    private static final int MAX_STEPS = 100;

    public CheckLine {
        node = Printable.of(node);
        about = Printable.of(about);
        text = Printable.of(text);
    }

    /// The result of a check.
    public enum State {
        GOOD,
        BAD,
        /// The check was inconclusive.
        UNKNOWN
    }

    /// Truncates the list, since another node may send any number of steps.
    static <T> List<T> truncated(List<T> steps) {
        return steps.stream().limit(MAX_STEPS).toList();
    }

    public boolean isBad() {
        return state == State.BAD;
    }
}
