// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.engine.cni.NetworkFile.Chained;
import warren.control.CniSetup;
import warren.control.RefusedException;

/// Installs the files that container runtimes look for: a network configuration, and the plugins
/// that it names. Netavark needs only the plugin.
final class CniInstallation {
    private static final int VERSION_TIMEOUT_SECONDS = 10;

    private static final String NAME = NetworkFile.NAME;

    /// Where Podman's netavark looks for plugins first. Few systems have it.
    private static final String NETAVARK = "usr/local/libexec/netavark";

    private final Path root;
    private final PluginDirectories directories;
    private final ConfigurationDirectory configurations;

    /// @param root the root of the host's file system
    CniInstallation(Path root) {
        this.root = root;
        this.configurations = new ConfigurationDirectory(root);
        this.directories = new PluginDirectories(root);
    }

    /// Installs or updates the plugin, and its configuration unless that has been edited.
    ///
    /// @param launcher the plugin's executable, see `packaging/cni`
    CniSetup install(Path launcher) throws IOException {
        if (!Files.isExecutable(launcher)) {
            throw RefusedException.of(
                    "there is no CNI plugin at " + launcher, "install Warren again");
        }
        try {
            List<String> _ = supportedVersions(launcher);
        } catch (IOException e) {
            throw RefusedException.of(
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
        for (Chained next : NetworkFile.CHAINED) {
            if (directories.find(next.plugin()) != null) {
                present.add(next);
            } else {
                missing.add(next.plugin());
            }
        }
        Path file = configurations.install(NetworkFile.text(version(present), present));
        Path first = Objects.requireNonNullElse(configurations.first(), file);
        return new CniSetup(
                NAME, onHost(file), missing, configurations.isEdited(file), onHost(first));
    }

    private String onHost(Path file) {
        return "/" + root.relativize(file);
    }

    /// The files that runtimes need and that no longer exist. The configuration may be renamed,
    /// which is how runtimes order networks.
    List<Path> missing() throws IOException {
        List<Path> missing = new ArrayList<>();
        if (!configurations.hasConfiguration()) {
            missing.add(configurations.newFile());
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

    /// Removes what [#install] created. See [ConfigurationDirectory#remove] for an edited file.
    CniSetup remove() throws IOException {
        Path aside = configurations.remove();
        Files.deleteIfExists(root.resolve(NETAVARK).resolve(NAME));
        directories.unlink();
        return new CniSetup(
                NAME,
                onHost(aside == null ? configurations.newFile() : aside),
                List.of(),
                aside != null,
                null);
    }

    /// One version applies to the whole chain. It is 1.0.0 unless a plugin predates that, as those
    /// of Debian 11 and Ubuntu 22.04 do.
    private String version(List<Chained> chained) throws IOException {
        for (Chained next : chained) {
            Path plugin = directories.find(next.plugin());
            List<String> supported = plugin == null ? List.of() : supportedVersions(plugin);
            if (supported.contains(NetworkFile.OLD_VERSION)
                    && !supported.contains(NetworkFile.VERSION)) {
                return NetworkFile.OLD_VERSION;
            }
        }
        return NetworkFile.VERSION;
    }

    /// The specification versions in the plugin's reply to `VERSION`; empty if it names none.
    ///
    /// @throws IOException if the plugin does not start or does not exit
    private static List<String> supportedVersions(Path plugin) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(plugin.toString());
        builder.environment().put("CNI_COMMAND", "VERSION");
        Process process = builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (OutputStream request = process.getOutputStream()) {
            request.write("{\"cniVersion\":\"1.0.0\"}".getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // The reference plugins reply without reading the request.
        }
        try (InputStream reply = process.getInputStream()) {
            if (!process.waitFor(VERSION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(plugin + " did not reply to VERSION");
            }
            JsonNode versions = JsonMapper.shared().readTree(reply).path("supportedVersions");
            return versions.valueStream().map(JsonNode::asString).toList();
        } catch (JacksonException _) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + plugin, e);
        } finally {
            process.destroyForcibly();
        }
    }
}
