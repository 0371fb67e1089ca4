// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Where an agent keeps its files, and the value of each of its [Settings]. Immutable.
/// `/etc/warren/agent.conf` overrides the defaults, and options of `warren agent` override the
/// file.
///
/// @param stateDirectory keys, records and allocations; survives reboots
/// @param runDirectory the agent's own socket and lock
/// @param tunnelDirectory where the userspace tunnel has its UAPI socket
/// @param options the settings whose values come from options
public record AgentConfig(
        Path stateDirectory,
        Path runDirectory,
        Path tunnelDirectory,
        SettingValues values,
        List<Setting<?>> options) {
    /// The configuration file that the documentation names.
    public static final Path FILE = Path.of("/etc/warren/agent.conf");

    public static AgentConfig standard() {
        return of(SettingValues.DEFAULTS);
    }

    public static AgentConfig of(SettingValues values) {
        return new AgentConfig(
                Path.of("/var/lib/warren"),
                Path.of("/run/warren"),
                Path.of("/run/wireguard"),
                values,
                List.of());
    }

    /// The standard configuration with the changes from the file, if it exists.
    ///
    /// @throws IOException naming the invalid lines of the file
    public static AgentConfig load(Path file) throws IOException {
        return Files.exists(file) ? parse(file.toString(), ParsedFile.read(file)) : standard();
    }

    static AgentConfig parse(String name, List<String> lines) throws IOException {
        return of(ParsedFile.parse(name, lines).validValues());
    }

    /// The same with all files in one directory.
    public AgentConfig under(Path root) {
        return new AgentConfig(
                root.resolve("state"),
                root.resolve("run"),
                root.resolve("tunnel"),
                values,
                options);
    }

    /// Applies an option of `warren agent`.
    public <T> AgentConfig with(Setting<T> option, T value) {
        return new AgentConfig(
                stateDirectory,
                runDirectory,
                tunnelDirectory,
                values.withValue(option, value),
                Stream.concat(options.stream(), Stream.<Setting<?>>of(option)).toList());
    }

    public <T> T get(Setting<T> setting) {
        return values.get(setting);
    }

    public String interfaceName() {
        return get(Settings.INTERFACE);
    }

    public int tunnelPort() {
        return get(Settings.PORT);
    }

    public int joinPort() {
        return get(Settings.JOIN_PORT);
    }

    public Path socket() {
        return runDirectory.resolve("agent.sock");
    }
}
