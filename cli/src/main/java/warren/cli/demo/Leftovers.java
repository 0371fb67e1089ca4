// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Removes what a killed demo left behind: the names of its namespaces, its directory and its mount
/// points. Its processes died with it. The next demo runs this; the names contain the PID of the
/// demo that created them.
final class Leftovers {
    private static final Pattern NAME = Pattern.compile("warren-demo-([0-9]{1,9})-.*");
    private static final Path NAMESPACES = Path.of("/run/netns");
    private static final Path CGROUPS = Path.of("/sys/fs/cgroup");
    private static final Path DIRECTORIES = Path.of(System.getProperty("java.io.tmpdir"));

    private Leftovers() {}

    /// The prefix of all names that this process's demo uses.
    static String prefix() {
        return "warren-demo-" + ProcessHandle.current().pid() + "-";
    }

    static void remove() throws IOException, InterruptedException {
        if (Files.isDirectory(NAMESPACES)) {
            for (Path netns : orphans(NAMESPACES)) {
                Tool.run(List.of("ip", "netns", "delete", netns.getFileName().toString()));
            }
        }
        for (Path directory : orphans(DIRECTORIES)) {
            removeDirectory(directory);
        }
        PrivateDirectories.removeAbandoned();
        for (Path hierarchy : cgroups()) {
            for (Path group : orphans(hierarchy)) {
                DemoDocker.removeGroups(group.getFileName().toString());
            }
        }
    }

    /// There is one hierarchy, or one for each controller below it.
    private static List<Path> cgroups() throws IOException {
        if (!Files.isDirectory(CGROUPS)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(CGROUPS)) {
            return Stream.concat(Stream.of(CGROUPS), all.filter(Files::isDirectory)).toList();
        }
    }

    static void removeDirectory(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    private static List<Path> orphans(Path parent) throws IOException {
        try (Stream<Path> children = Files.list(parent)) {
            return children.filter(it -> isOrphan(it.getFileName().toString())).toList();
        }
    }

    static boolean isOrphan(String name) {
        Matcher matcher = NAME.matcher(name);
        return matcher.matches() && ProcessHandle.of(Long.parseLong(matcher.group(1))).isEmpty();
    }
}
