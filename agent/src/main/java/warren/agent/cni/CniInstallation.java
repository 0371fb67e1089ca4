// SPDX-License-Identifier: Apache-2.0
package warren.agent.cni;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.problem.Refusal;
import warren.control.CniSetup;

/// Installs the files that container runtimes look for: a network configuration, and the plugins
/// that it names. Netavark needs only the plugin.
final class CniInstallation {
    /// The name of both the network and the plugin.
    private static final String NAME = "warren";

    private static final String CONFIGURATION = "etc/cni/net.d/10-warren.conflist";

    /// Where Podman's netavark looks for plugins first. Few systems have it.
    private static final String NETAVARK = "usr/local/libexec/netavark";

    /// A plugin that runs after Warren's if it is installed, and the capability that it provides.
    private record Chained(String plugin, String capability) {}

    private static final List<Chained> CHAINED =
            List.of(new Chained("portmap", "portMappings"), new Chained("bandwidth", "bandwidth"));

    private final Path root;
    private final PluginDirectories directories;

    /// @param root the root of the host's file system
    CniInstallation(Path root) {
        this.root = root;
        this.directories =
                new PluginDirectories(root, NAME, CHAINED.stream().map(Chained::plugin).toList());
    }

    /// Installs or updates the plugin and its configuration.
    ///
    /// @param launcher the plugin's executable, see `packaging/cni`
    CniSetup install(Path launcher) throws IOException {
        if (!Files.isExecutable(launcher)) {
            throw Refusal.of("there is no CNI plugin at " + launcher, "install Warren again");
        }
        try {
            List<String> _ = PluginVersions.of(launcher);
        } catch (IOException e) {
            throw Refusal.of(
                    "the CNI plugin, a Perl script, does not start: " + e.getMessage(),
                    "install /usr/bin/perl; on Fedora and RHEL: dnf install perl-interpreter");
        }
        directories.link(launcher);
        Path netavark = root.resolve(NETAVARK);
        boolean _ = netavark.toFile().mkdirs(); // fails if `/usr` is read-only
        if (Files.isWritable(netavark)) {
            PluginDirectories.replaceLink(netavark.resolve(NAME), launcher);
        }
        List<Chained> present = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (Chained next : CHAINED) {
            if (directories.find(next.plugin()) != null) {
                present.add(next);
            } else {
                missing.add(next.plugin());
            }
        }
        configure(present);
        return new CniSetup(NAME, "/" + CONFIGURATION, missing);
    }

    /// The files that runtimes need and that no longer exist. The configuration may be renamed,
    /// which is how runtimes order networks.
    List<Path> missing() {
        List<Path> missing = new ArrayList<>();
        Path configuration = root.resolve(CONFIGURATION);
        String[] names = configuration.resolveSibling("").toFile().list();
        if (names == null
                || Stream.of(names).noneMatch(name -> name.endsWith(NAME + ".conflist"))) {
            missing.add(configuration);
        }
        Path plugin = directories.primaryLink();
        if (!Files.exists(plugin)) {
            missing.add(plugin);
        }
        return missing;
    }

    /// A directory with plugins that Warren's `/opt/cni/bin` hides from nerdctl; null if none.
    @Nullable Path hiddenDirectory() throws IOException {
        List<Path> hidden = directories.hidden();
        return hidden.isEmpty() ? null : hidden.getFirst().getParent();
    }

    /// Links hidden plugins if this launcher is the installed one. Leaves the configuration, which
    /// may have been edited.
    void updateLinks(Path launcher) throws IOException {
        if (hiddenDirectory() != null && Files.isSameFile(directories.primaryLink(), launcher)) {
            directories.link(launcher);
        }
    }

    /// Removes what [#install] created, except `/etc/cni/net.d`: containerd exits if that is
    /// deleted.
    CniSetup remove() throws IOException {
        Files.deleteIfExists(root.resolve(CONFIGURATION));
        Files.deleteIfExists(root.resolve(NETAVARK).resolve(NAME));
        directories.unlink();
        return new CniSetup(NAME, "/" + CONFIGURATION, List.of());
    }

    /// One version applies to the whole chain. It is 1.0.0 unless a plugin predates that, as those
    /// of Debian 11 and Ubuntu 22.04 do.
    private String version(List<Chained> chained) throws IOException {
        for (Chained next : chained) {
            Path plugin = directories.find(next.plugin());
            List<String> supported = plugin == null ? List.of() : PluginVersions.of(plugin);
            if (supported.contains("0.4.0") && !supported.contains("1.0.0")) {
                return "0.4.0";
            }
        }
        return "1.0.0";
    }

    private void configure(List<Chained> chained) throws IOException {
        ObjectNode configuration = JsonMapper.shared().createObjectNode();
        configuration.put("cniVersion", version(chained)).put("name", NAME);
        ArrayNode plugins = configuration.putArray("plugins");
        plugins.addObject()
                .put("type", NAME)
                .putObject("capabilities")
                .put("ips", true)
                .put("aliases", true);
        for (Chained next : chained) {
            ObjectNode plugin = plugins.addObject().put("type", next.plugin());
            plugin.putObject("capabilities").put(next.capability(), true);
        }
        Path file = root.resolve(CONFIGURATION);
        Path written = file.resolveSibling("." + NAME);
        Files.createDirectories(file.getParent());
        ObjectWriter pretty = JsonMapper.shared().writerWithDefaultPrettyPrinter();
        Files.write(written, pretty.writeValueAsBytes(configuration));
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
