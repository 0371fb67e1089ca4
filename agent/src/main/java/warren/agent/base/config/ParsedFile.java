// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import warren.agent.base.config.Settings.Transport;
import warren.control.text.UserText;

/// The syntax of `agent.conf`: encoding, comments and `key = value` lines. Immutable.
///
/// @param values the result of the valid lines
public record ParsedFile(
        String name,
        SettingValues values,
        List<Assignment> assignments,
        List<InvalidLine> invalid) {
    public static final int LIMIT = 1 << 20;

    /// Older files may have this key, which has no effect.
    public static final String OBSOLETE_KEY = "gossip-port";

    private static final int MAX_SETTINGS = 1000;
    private static final int MAX_PROBLEMS = 10;
    private static final int MAX_LINE = 4096;
    private static final int MAX_EXCERPT = 300;

    /// Has room for the list of all settings.
    private static final int MAX_REASON = 400;

    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");

    /// A valid line.
    ///
    /// @param value as written, so it may hold a password
    public record Assignment(int line, String key, String value) {
        @Override
        public String toString() {
            return "line " + line + ": " + key;
        }
    }

    /// @param key empty if the line has no `=`
    /// @param excerpt hides a password in a URL, but not a password on a line of its own
    public record InvalidLine(int line, String key, String excerpt, String reason) {}

    public static List<String> read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(LIMIT + 1);
        } catch (NoSuchFileException e) {
            throw new IOException("cannot read " + file + ": no such file", e);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot read " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
        if (bytes.length > LIMIT) {
            throw new IOException(file + ": larger than the limit of 1 MiB");
        }
        String text = UserText.decode(bytes);
        if (text.indexOf('\0') >= 0) { // even the line breaks of such a file are misread
            throw new IOException(file + ": " + UserText.WRONG_ENCODING);
        }
        return text.lines().toList();
    }

    /// @throws IOException if there are too many settings
    public static ParsedFile parse(String name, List<String> lines) throws IOException {
        SettingValues values = SettingValues.DEFAULTS;
        List<Assignment> assignments = new ArrayList<>();
        List<InvalidLine> invalid = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = withoutComment(lines.get(i));
            String text = withoutComment(UserText.clean(line));
            if (text.isEmpty() || text.startsWith(";")) {
                continue;
            }
            if (assignments.size() + invalid.size() == MAX_SETTINGS) {
                throw new IOException(
                        name + ": invalid settings: more than " + MAX_SETTINGS + " settings");
            }
            String key = key(text);
            try {
                String value = value(line, text);
                if (!key.equals(OBSOLETE_KEY)) {
                    values = values.with(Settings.named(key), value);
                }
                assignments.add(new Assignment(i + 1, key, value));
            } catch (IllegalArgumentException e) {
                String excerpt = excerpt(withoutPassword(line), MAX_EXCERPT);
                String reason = excerpt(String.valueOf(e.getMessage()), MAX_REASON);
                invalid.add(new InvalidLine(i + 1, key, excerpt, reason));
            }
        }
        return new ParsedFile(name, values, List.copyOf(assignments), List.copyOf(invalid));
    }

    /// @throws IOException naming the invalid lines
    public SettingValues validValues() throws IOException {
        List<String> problems = new ArrayList<>();
        invalid.stream()
                .limit(MAX_PROBLEMS)
                .forEach(
                        it ->
                                problems.add(
                                        "line "
                                                + it.line
                                                + ": "
                                                + it.excerpt
                                                + " ("
                                                + it.reason
                                                + ")"));
        if (invalid.size() > MAX_PROBLEMS) {
            problems.add("and more");
        }
        if (hasTransportConflict()) {
            problems.add(
                    "`transport = websocket` conflicts with `websocket`"
                            + " (an entry point needs UDP; remove either setting)");
        }
        if (!problems.isEmpty()) {
            throw new IOException(name + ": invalid settings: " + String.join(", ", problems));
        }
        return values;
    }

    /// The valid lines that have this key.
    public List<Assignment> assignmentsOf(String key) {
        return assignments.stream().filter(it -> it.key.equals(key)).toList();
    }

    /// The number of the last valid line that has this key; 0 if there is none.
    public int lineOf(String key) {
        return assignmentsOf(key).stream().mapToInt(Assignment::line).max().orElse(0);
    }

    /// Whether the file forbids UDP on an entry point, which needs UDP.
    public boolean hasTransportConflict() {
        return values.get(Settings.TRANSPORT) == Transport.WEBSOCKET
                && values.get(Settings.WEBSOCKET).isPresent();
    }

    private static String key(String text) {
        return UserText.value(text.substring(0, Math.max(0, text.indexOf('='))))
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /// @param text the cleaned form of `line`
    private static String value(String line, String text) {
        if (line.length() > MAX_LINE) {
            throw new IllegalArgumentException("longer than " + MAX_LINE + " characters");
        }
        if (UserText.isUndecoded(text)) {
            throw new IllegalArgumentException(UserText.WRONG_ENCODING);
        }
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException("expected key = value");
        }
        String literal = UserText.unquote(line.substring(line.indexOf('=') + 1).strip());
        // Any character can be part of a file name.
        boolean isPath = literal.startsWith("/") || literal.startsWith("unix:///");
        return isPath ? literal : UserText.value(text.substring(equals + 1));
    }

    private static String withoutComment(String line) {
        return COMMENT.matcher(line).replaceFirst("").strip();
    }

    /// Also covers a misspelt key, and a value that lacks its `@`.
    private static String withoutPassword(String line) {
        int colon = line.indexOf(':');
        int at = line.lastIndexOf('@');
        if (colon >= 0 && line.substring(0, colon).toLowerCase(Locale.ROOT).contains("proxy")) {
            return line.substring(0, colon) + ":(hidden)";
        }
        return colon >= 0 && colon < at
                ? line.substring(0, colon) + ":(hidden)" + line.substring(at)
                : line;
    }

    /// Makes text safe for a terminal and the log.
    private static String excerpt(String text, int limit) {
        String cut = text.length() <= limit ? text : text.substring(0, limit) + "...";
        return UserText.clean(cut)
                .replaceAll("\\p{Cc}", "?")
                .replaceAll("warren\\d\\.[\\w-]{32,}", "(token)");
    }
}
