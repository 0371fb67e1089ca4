// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// One thing that was looked at to explain why nodes or containers reach each other, or do not.
///
/// @param node the name of the node that looked
/// @param about what it looked at, in a word or two
/// @param text what it found, from its point of view ("this host"); if bad, also what to do
public record Step(String node, String about, State state, String text) implements Message {
    /// An explanation has some thirty.
    private static final int MAX_STEPS = 100;

    public Step {
        node = Printable.of(node);
        about = Printable.of(about);
        text = Printable.of(text);
    }

    /// What a look showed.
    public enum State {
        GOOD,
        BAD,
        /// It could not be found out.
        UNKNOWN
    }

    public static Step good(String node, String about, String text) {
        return new Step(node, about, State.GOOD, text);
    }

    public static Step bad(String node, String about, String text) {
        return new Step(node, about, State.BAD, text);
    }

    public static Step unknown(String node, String about, String text) {
        return new Step(node, about, State.UNKNOWN, text);
    }

    /// Another node may have sent any number.
    static <T> List<T> some(List<T> steps) {
        return steps.stream().limit(MAX_STEPS).toList();
    }

    public boolean isBad() {
        return state == State.BAD;
    }
}
