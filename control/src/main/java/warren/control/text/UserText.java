// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.commons.io.input.BOMInputStream;

/// Undoes what editors, terminals and chat programs do to text. Every method takes linear time.
public final class UserText {
    /// The reason for refusing text that [#isUndecoded].
    public static final String WRONG_ENCODING =
            "not saved as UTF-8; save the file again in that encoding";

    private static final String QUOTES = "\"'`‘’‚“”„«»";
    private static final int DOS_END_OF_FILE = 0x1a;
    private static final int MAX_MESSAGE = 2000;

    /// Longer than any valid name with a port and punctuation. The groups are what is kept.
    private static final Pattern LONG_WORD = Pattern.compile("(?<!\\S)(\\S{48})\\S{237,}(\\S{16})");

    private UserText() {}

    /// Decodes UTF-8, or the encoding that a byte-order mark names. Other encodings leave
    /// characters that [#isUndecoded] finds.
    public static String decode(byte[] bytes) throws IOException {
        try (BOMInputStream in =
                BOMInputStream.builder()
                        .setByteArray(bytes)
                        .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
                        .get()) {
            String charset = Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8");
            return new String(in.readAllBytes(), Charset.forName(charset));
        }
    }

    /// Whether the text has the traces of an encoding that [#decode] does not read.
    public static boolean isUndecoded(String text) {
        return text.indexOf('\uFFFD') >= 0 || text.indexOf('\0') >= 0;
    }

    /// Removes invisible characters and surrounding white space, and converts spaces, line breaks
    /// and dashes of all kinds to ASCII spaces and hyphens.
    public static String clean(String text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints()
                .filter(c -> Character.getType(c) != Character.FORMAT && c != DOS_END_OF_FILE)
                .map(UserText::toAscii)
                .forEach(out::appendCodePoint);
        return out.toString().strip();
    }

    private static int toAscii(int c) {
        if (c >= '０' && c <= 'ｚ' && Character.isLetterOrDigit(c)) {
            return c - '０' + '0'; // full-width form
        }
        if (Character.isWhitespace(c) || Character.isSpaceChar(c)) {
            return ' ';
        }
        return Character.getType(c) == Character.DASH_PUNCTUATION ? '-' : c;
    }

    /// Cleans a single value and removes the quotes around it.
    public static String value(String text) {
        return unquote(clean(text)).strip();
    }

    /// Removes straight or typographic quotes that enclose the whole text.
    public static String unquote(String text) {
        int start = 0;
        int end = text.length();
        while (end - start >= 2 && isQuote(text.charAt(start)) && isQuote(text.charAt(end - 1))) {
            start++;
            end--;
        }
        String inner = text.substring(start, end);
        return inner.chars().anyMatch(UserText::isQuote) ? text : inner;
    }

    private static boolean isQuote(int c) {
        return QUOTES.indexOf(c) >= 0;
    }

    /// A value in lower case, with `on` and `off` in place of their synonyms.
    public static String keyword(String text) {
        String word = value(text).toLowerCase(Locale.ROOT);
        return switch (word) {
            case "yes", "true", "enabled" -> "on";
            case "no", "false", "disabled" -> "off";
            default -> word;
        };
    }

    /// Splits at commas, semicolons and spaces. Brackets and a trailing separator are optional.
    public static List<String> list(String text) {
        String items = value(text);
        if (items.startsWith("[") && items.endsWith("]")) {
            items = items.substring(1, items.length() - 1).strip();
        }
        return Arrays.stream(items.split("[,;]"))
                .flatMap(item -> Arrays.stream(value(item).split(" +")))
                .map(UserText::value)
                .toList();
    }

    /// Shortens a message that may repeat a user's input. It keeps both ends, because the reason or
    /// the remedy follows the input.
    public static String shorten(String message) {
        String text = LONG_WORD.matcher(message).replaceAll("$1...$2");
        return text.length() <= MAX_MESSAGE
                ? text
                : text.substring(0, MAX_MESSAGE / 2)
                        + " ... "
                        + text.substring(text.length() - MAX_MESSAGE / 4);
    }
}
