// SPDX-License-Identifier: Apache-2.0
package warren.agent.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import warren.agent.setting.SettingValues;
import warren.agent.setting.Settings;
import warren.control.text.UserText;

/// The syntax of `agent.conf`: encoding, comments and `key = value` lines.
final class ConfigFile {
    static final int LIMIT = 1 << 20;

    private static final int MAX_SETTINGS = 1000;
    private static final int MAX_LINE = 4096;
    private static final int MAX_PROBLEMS = 10;
    private static final int MAX_EXCERPT = 300;

    /// Has room for the list of all settings.
    private static final int MAX_REASON = 400;

    private static final Pattern COMMENT = Pattern.compile("(^|\\s)#.*");

    private ConfigFile() {}

    static List<String> read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(LIMIT + 1);
        } catch (AccessDeniedException e) {
            throw new IOException("cannot read " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
        if (bytes.length > LIMIT) {
            throw new IOException(file + ": larger than the limit of 1 MiB");
        }
        return UserText.decode(bytes).lines().toList();
    }

    static AgentConfig parse(String file, List<String> lines) throws IOException {
        SettingValues values = SettingValues.DEFAULTS;
        List<String> problems = new ArrayList<>();
        int settings = 0;
        for (int i = 0; i < lines.size(); i++) {
            String line = withoutComment(lines.get(i));
            String text = withoutComment(UserText.clean(line));
            if (text.isEmpty() || text.startsWith(";")) {
                continue;
            }
            if (++settings > MAX_SETTINGS) {
                throw new IOException(file + ": more than " + MAX_SETTINGS + " settings");
            }
            try {
                values = apply(values, line, text);
            } catch (IllegalArgumentException e) {
                if (problems.size() == MAX_PROBLEMS) {
                    problems.add("and more");
                    break;
                }
                String reason = excerpt(String.valueOf(e.getMessage()), MAX_REASON);
                problems.add(
                        "line "
                                + (i + 1)
                                + ": "
                                + excerpt(withoutPassword(line), MAX_EXCERPT)
                                + " ("
                                + reason
                                + ")");
            }
        }
        AgentConfig config = AgentConfig.of(values);
        if (config.services().forcesWebSocket() && config.services().webSocket() != null) {
            problems.add(
                    "`transport = websocket` conflicts with `websocket`"
                            + " (an entry point needs UDP; remove either setting)");
        }
        if (!problems.isEmpty()) {
            throw new IOException(file + ": invalid settings: " + String.join(", ", problems));
        }
        return config;
    }

    /// @param text the cleaned form of `line`
    private static SettingValues apply(SettingValues values, String line, String text) {
        if (line.length() > MAX_LINE) {
            throw new IllegalArgumentException("longer than " + MAX_LINE + " characters");
        }
        int equals = text.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException("expected key = value");
        }
        String key =
                UserText.value(text.substring(0, equals))
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-');
        if (key.equals("gossip-port")) {
            return values; // obsolete, but older files may set it
        }
        String literal = UserText.unquote(line.substring(line.indexOf('=') + 1).strip());
        // Any character can be part of a file name.
        boolean isPath = literal.startsWith("/") || literal.startsWith("unix:///");
        return values.with(
                Settings.named(key), isPath ? literal : UserText.value(text.substring(equals + 1)));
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
