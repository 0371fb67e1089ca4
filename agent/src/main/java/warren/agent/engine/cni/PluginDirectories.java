// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import static warren.agent.engine.cni.ConfigurationDirectory.list;
import static warren.agent.engine.cni.ConfigurationDirectory.name;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The host's CNI plugin directories, and Warren's links in them.
///
/// `ctr` searches only `/opt/cni/bin`, so Warren has to create that directory. But nerdctl uses
/// only the first plugin directory that exists, and `/opt/cni/bin` is first on its list. Creating
/// the directory therefore hides the plugins that are installed elsewhere. So if `/opt/cni/bin`
/// contains only Warren's links, Warren also links the hidden plugins there, and deletes the
/// directory when it removes the links.
final class PluginDirectories {
    private static final String PRIMARY = "opt/cni/bin";

    /// In nerdctl's order.
    private static final List<String> SEARCHED =
            List.of(
                    PRIMARY,
                    "usr/local/libexec/cni",
                    "usr/local/lib/cni",
                    "usr/libexec/cni",
                    "usr/lib/cni");

    /// The directories that get links if they exist. Fedora's and Debian's containerd use the last
    /// two.
    private static final List<String> LINKED = List.of(PRIMARY, "usr/libexec/cni", "usr/lib/cni");

    /// Warren spells a link's target `DIRECTORY/./PLUGIN`, to tell its links from an operator's.
    private static final String MARK = ".";

    private final Path root;
    private final Path primary;

    /// @param root the root of the host's file system
    PluginDirectories(Path root) {
        this.root = root;
        this.primary = root.resolve(PRIMARY);
    }

    /// Warren's plugin in `/opt/cni/bin`.
    Path primaryLink() {
        return primary.resolve(NetworkFile.NAME);
    }

    /// Creates the links, or updates them.
    void link(Path launcher) throws IOException {
        if (!Files.exists(primary)) {
            Files.createDirectories(primary);
            // Rootless nerdctl reads it too, and the service's umask is 077.
            Files.setPosixFilePermissions(primary, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        for (Path directory : writable()) {
            for (Path link : ownLinks(directory)) {
                if (!Files.exists(link)) {
                    Files.delete(link);
                }
            }
            replaceLink(directory.resolve(NetworkFile.NAME), launcher);
            for (NetworkFile.Chained next : NetworkFile.CHAINED) {
                Path plugin = find(next.plugin());
                if (plugin != null) {
                    share(plugin, directory);
                }
            }
        }
        for (Path plugin : hidden()) {
            share(plugin, primary);
        }
    }

    /// Removes the links, and `/opt/cni/bin` if it had nothing else.
    void unlink() throws IOException {
        for (Path directory : writable()) {
            List<Path> links = ownLinks(directory);
            for (Path link : links) {
                Files.delete(link);
            }
            if (directory.equals(primary)
                    && !links.isEmpty()
                    && Files.isDirectory(primary, LinkOption.NOFOLLOW_LINKS)
                    && list(primary).isEmpty()) {
                Files.delete(primary);
            }
        }
    }

    /// Where a plugin is installed; null if it is not.
    @Nullable Path find(String name) throws IOException {
        for (String directory : SEARCHED) {
            Path file = root.resolve(directory).resolve(name);
            if (foreignPlugins(root.resolve(directory)).contains(file)) {
                return file;
            }
        }
        return null;
    }

    /// The plugins that nerdctl would find if Warren had not created `/opt/cni/bin`, and does not.
    List<Path> hidden() throws IOException {
        if (!Files.exists(primaryLink())) {
            return List.of();
        }
        for (String directory : SEARCHED) {
            List<Path> plugins = foreignPlugins(root.resolve(directory));
            if (!plugins.isEmpty()) {
                return plugins.stream()
                        .filter(plugin -> !Files.exists(primary.resolve(plugin.getFileName())))
                        .toList();
            }
        }
        return List.of();
    }

    static void replaceLink(Path link, Path target) throws IOException {
        if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(target)) {
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, target);
        }
    }

    private static void share(Path plugin, Path directory) throws IOException {
        Path link = directory.resolve(plugin.getFileName());
        if (!Files.exists(link)) {
            replaceLink(link, plugin.resolveSibling(MARK).resolve(plugin.getFileName()));
        }
    }

    /// A distribution's directory can be read-only.
    private List<Path> writable() {
        return LINKED.stream().map(root::resolve).filter(Files::isWritable).toList();
    }

    private List<Path> foreignPlugins(Path directory) throws IOException {
        List<Path> own = ownLinks(directory);
        return list(directory).stream()
                .filter(file -> !own.contains(file))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .toList();
    }

    /// Earlier releases linked the chained plugins without the mark. Such links count as Warren's
    /// if its plugin is next to them, unless an operator has linked other plugins in the same way.
    private List<Path> ownLinks(Path directory) throws IOException {
        List<Path> own = new ArrayList<>();
        List<Path> unmarked = new ArrayList<>();
        for (Path file : list(directory)) {
            Path source =
                    Files.isSymbolicLink(file) ? Files.readSymbolicLink(file).getParent() : null;
            if (file.endsWith(NetworkFile.NAME)) {
                own.add(file);
            } else if (source != null
                    && SEARCHED.stream().map(root::resolve).anyMatch(source.normalize()::equals)) {
                (source.endsWith(MARK) ? own : unmarked).add(file);
            }
        }
        if (own.contains(directory.resolve(NetworkFile.NAME))
                && unmarked.stream().allMatch(link -> NetworkFile.isChained(name(link)))) {
            own.addAll(unmarked);
        }
        return own;
    }
}
