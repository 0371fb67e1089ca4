// SPDX-License-Identifier: Apache-2.0
package warren.control.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Undoes what editors, terminals and chat programs do to text. Every method takes linear time.
public final class UserText {
    private static final String QUOTES = "\"'`‘’‚“”„«»";
    private static final int DOS_END_OF_FILE = 0x1a;
    private static final int MAX_MESSAGE = 2000;

    /// Longer than any valid name with a port and punctuation. The groups are what is kept.
    private static final Pattern LONG_WORD = Pattern.compile("(?<!\\S)(\\S{48})\\S{237,}(\\S{16})");

    private UserText() {}

    /// Decodes UTF-8, UTF-16 or UTF-32, and drops the byte-order mark. Bytes that are invalid in
    /// UTF-8 are read as Windows-1252, which includes the letters of Latin-1.
    public static String decode(byte[] bytes) {
        Charset charset = charset(bytes);
        String text =
                charset.equals(StandardCharsets.UTF_8)
                        ? decodeMixed(bytes)
                        : new String(bytes, charset);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /// Detects a byte-order mark, or two ASCII characters in UTF-16.
    private static Charset charset(byte[] bytes) {
        String start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 4));
        if (start.equals("fffe0000") || start.equals("0000feff")) {
            return StandardCharsets.UTF_32;
        }
        if (start.matches("fffe.*|..00..00")) {
            return StandardCharsets.UTF_16LE;
        }
        return start.matches("feff.*|00..00..")
                ? StandardCharsets.UTF_16BE
                : StandardCharsets.UTF_8;
    }

    private static String decodeMixed(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError()) {
            out.put(new String(new byte[] {in.get()}, Charset.forName("windows-1252")));
        }
        String text = out.flip().toString();
        Arrays.fill(out.array(), '\0'); // may hold a token
        return text;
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
