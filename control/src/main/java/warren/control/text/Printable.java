// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

/// Sanitises text from other nodes for a terminal: a hostile member may send anything.
public final class Printable {
    /// Three times our longest message.
    private static final int MAX_LENGTH = 2000;

    private Printable() {}

    /// Replaces control characters, and truncates long text.
    public static String of(String text) {
        String cut = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH);
        return cut.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }
}
