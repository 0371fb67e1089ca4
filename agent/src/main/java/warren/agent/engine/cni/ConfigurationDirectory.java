// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/// The host's `/etc/cni/net.d`, and Warren's network configuration in it.
///
/// containerd's CRI plugin, `ctr` and CRI-O use the alphabetically first file as their default
/// network, so Warren's file gets a name that sorts last. Podman and nerdctl select networks by
/// name. A file that the administrator has edited or renamed is never overwritten or deleted.
final class ConfigurationDirectory {
    private static final String DIRECTORY = "etc/cni/net.d";
    private static final String SUFFIX = NetworkFile.NAME + ".conflist";
    private static final String LAST = "zz-" + SUFFIX;

    /// The names that Warren has chosen: today's, and that of earlier releases.
    private static final Set<String> OWN_NAMES = Set.of(LAST, "10-" + SUFFIX);

    /// The extensions that runtimes load.
    private static final List<String> LOADED = List.of(".conf", ".conflist", ".json");

    /// Marks a changed file while the plugin is disabled. Runtimes ignore this extension.
    private static final String DISABLED = ".disabled";

    /// Far more than any configuration needs.
    private static final int MAX_BYTES = 1 << 20;

    private final Path directory;

    /// @param root the root of the host's file system
    ConfigurationDirectory(Path root) {
        this.directory = root.resolve(DIRECTORY);
    }

    /// Writes Warren's configuration, unless the administrator has edited it. Restores a file that
    /// [#remove] has set aside.
    ///
    /// @return the file
    Path install(byte[] text) throws IOException {
        Files.createDirectories(directory);
        List<Path> own = own();
        Path file = own.isEmpty() ? restore() : own.getFirst();
        if (!isEdited(file)) {
            Path written = directory.resolve("." + NetworkFile.NAME);
            Files.write(written, text);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        }
        return file;
    }

    /// Where the configuration belongs. The file exists if one was set aside.
    private Path restore() throws IOException {
        for (Path aside : list(directory)) {
            String name = name(aside).replaceFirst("[.]disabled$", "");
            if (name(aside).endsWith(DISABLED) && isLoaded(name) && isOwn(name, aside)) {
                boolean keepsName = !isOwnName(name) && !exists(directory.resolve(name));
                return Files.move(aside, keepsName ? directory.resolve(name) : newFile());
            }
        }
        return newFile();
    }

    /// A name that sorts after all other configurations.
    Path newFile() throws IOException {
        List<Path> all = loaded();
        String last = all.isEmpty() ? "" : name(all.getLast());
        return directory.resolve(last.compareTo(LAST) < 0 ? LAST : last + "-" + LAST);
    }

    /// Deletes Warren's configuration, or sets it aside if the administrator has changed it. A
    /// runtime could not start containers on a network whose plugin is gone. The directory stays,
    /// because containerd exits if that is deleted.
    ///
    /// @return where the file is now; null if none was set aside
    @Nullable Path remove() throws IOException {
        Path aside = null;
        for (Path file : own().reversed()) {
            if (isOwnName(name(file)) && !isEdited(file)) {
                Files.delete(file);
                continue;
            }
            aside = directory.resolve(name(file) + DISABLED);
            if (exists(aside)) {
                Files.move(aside, backup(aside));
            }
            Files.move(file, aside);
        }
        return aside;
    }

    private Path backup(Path file) {
        return Stream.iterate(1, number -> number + 1)
                .map(number -> directory.resolve(name(file) + "." + number))
                .filter(it -> !exists(it))
                .findFirst()
                .orElseThrow();
    }

    /// A copy with another network's name counts too.
    boolean hasConfiguration() throws IOException {
        return loaded().stream().anyMatch(it -> name(it).endsWith(SUFFIX)) || !own().isEmpty();
    }

    /// The configuration that runtimes use by default; null if there is none.
    @Nullable Path first() throws IOException {
        return loaded().stream().findFirst().orElse(null);
    }

    boolean isEdited(Path file) throws IOException {
        return Files.isSymbolicLink(file) || (exists(file) && !NetworkFile.isGenerated(read(file)));
    }

    /// Refuses a network whose file has a key for Warren in a place that runtimes do not pass on.
    /// nerdctl keeps the networks of each containerd namespace in a subdirectory.
    void checkKeys(String network) throws IOException, CniException {
        List<Path> files = new ArrayList<>();
        for (Path each : readable(directory)) {
            files.addAll(Files.isDirectory(each) ? readable(each) : List.of(each));
        }
        for (Path file : files) {
            JsonNode list =
                    name(file).endsWith(".conflist")
                            ? parse(read(file))
                            : MissingNode.getInstance();
            if (list.path("name").stringValue("").equals(network)
                    && list.path("plugins")
                            .valueStream()
                            .anyMatch(
                                    it ->
                                            it.path("type")
                                                    .stringValue("")
                                                    .equals(NetworkFile.NAME))) {
                StrayKeys.checkList(list, file.toString());
            }
        }
    }

    /// Another user's private files must not stop every container.
    private static List<Path> readable(Path directory) throws IOException {
        return Files.isReadable(directory)
                ? list(directory).stream().filter(Files::isReadable).toList()
                : List.of();
    }

    /// The files that define Warren's network, in the order of the runtimes.
    private List<Path> own() throws IOException {
        List<Path> own = new ArrayList<>();
        for (Path file : loaded()) {
            if (isOwn(name(file), file)) {
                own.add(file);
            }
        }
        return own;
    }

    /// A file with a syntax error is recognised by its name.
    private static boolean isOwn(String name, Path file) throws IOException {
        JsonNode list = parse(read(file));
        return isOwnName(name)
                || (list.isObject()
                        ? list.path("name").stringValue("").equals(NetworkFile.NAME)
                        : name.endsWith(SUFFIX));
    }

    private static boolean isOwnName(String name) {
        return OWN_NAMES.contains(name) || name.endsWith("-" + LAST);
    }

    private List<Path> loaded() throws IOException {
        return list(directory).stream()
                .filter(it -> isLoaded(name(it)) && !Files.isDirectory(it))
                .toList();
    }

    private static boolean isLoaded(String name) {
        return LOADED.stream().anyMatch(name::endsWith);
    }

    /// Sorted; empty unless the path leads to a directory.
    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /// Empty unless the path leads to a regular file.
    static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return new byte[0];
        }
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(MAX_BYTES);
        } catch (NoSuchFileException _) { // another program has just removed its network
            return new byte[0];
        }
    }

    /// A missing node if the text is not JSON.
    static JsonNode parse(byte[] text) {
        try {
            return JsonMapper.shared().readTree(text);
        } catch (JacksonException _) {
            return MissingNode.getInstance();
        }
    }

    private static boolean exists(Path file) {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS);
    }

    static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
