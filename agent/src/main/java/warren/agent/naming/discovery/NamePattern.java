// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/// The regular expression in a `name` filter. Unlike Go's matcher, Java's can take exponential
/// time. So this class accepts no groups or counted repetitions, and limits the steps of each
/// match.
record NamePattern(Pattern pattern) {
    private static final int MAX_LENGTH = 256;
    private static final int MAX_STEPS = 20_000;

    private static final String ATOM = "(?:[\\w./-]|\\\\[dw./-]|\\[\\^?[\\w./-]+])";
    private static final String ALTERNATIVE = "\\^?(?:" + ATOM + "[*+?]?)*+\\$?";
    private static final Pattern SUPPORTED =
            Pattern.compile(ALTERNATIVE + "(?:\\|" + ALTERNATIVE + ")*+");

    static NamePattern parse(String text) {
        if (text.length() > MAX_LENGTH || !SUPPORTED.matcher(text).matches()) {
            throw unsupported();
        }
        try {
            return new NamePattern(Pattern.compile(text));
        } catch (PatternSyntaxException _) {
            throw unsupported();
        }
    }

    private static BadRequestException unsupported() {
        return new BadRequestException(
                "the name filter is invalid or too complex; it supports ^ $ . * + ? | and [...]");
    }

    /// Docker tries the name with and without its leading slash.
    boolean matches(String name) {
        return pattern.matcher(new Metered(name)).find()
                || pattern.matcher(new Metered("/" + name)).find();
    }

    /// A text that counts how often the matcher reads it.
    private static final class Metered implements CharSequence {
        private final String text;
        private int steps;

        Metered(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MAX_STEPS) {
                throw unsupported();
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
