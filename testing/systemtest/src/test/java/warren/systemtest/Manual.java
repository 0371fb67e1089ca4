// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Reads the checkout's documentation and sources.
public final class Manual {
    public static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private Manual() {}

    /// All files below a directory, except build output and hidden files.
    public static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (var entries = Files.newDirectoryStream(directory, "[!.]*")) {
            for (Path entry : entries) {
                if (Files.isRegularFile(entry)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry)
                        && !entry.endsWith("target")
                        && !entry.endsWith("node_modules")) {
                    files.addAll(files(entry));
                }
            }
        }
        return files;
    }

    /// The only page with this file name, in any directory.
    public static Path page(String name) throws IOException {
        List<Path> found = files(ROOT).stream().filter(file -> file.endsWith(name)).toList();
        assertEquals(1, found.size(), "pages named " + name);
        return found.getFirst();
    }

    /// Unlike [Files#readString], accepts binary files.
    public static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8);
    }

    /// The text under a second-level heading.
    public static String section(String page, String heading) throws IOException {
        List<String> found =
                find(
                        "(?ms)^## " + Pattern.quote(heading) + "\n(.*?)(?=^## |\\z)",
                        read(ROOT.resolve(page)));
        assertEquals(1, found.size(), page + ": sections named " + heading);
        return found.getFirst();
    }

    public static List<String> shellBlocks(String markdown) {
        return find("(?s)```sh\n(.*?)```", markdown);
    }

    public static List<String> nginxBlocks(String markdown) {
        return find("(?s)```nginx\n(.*?)```", markdown);
    }

    /// The script `drain` of the guide to services.
    public static String drainScript() throws IOException {
        return shellBlocks(section("docs/guides/services.md", "Rolling updates")).getFirst();
    }

    /// The first group of each match.
    public static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
    }
}
