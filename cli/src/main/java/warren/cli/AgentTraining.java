// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleReader;
import java.lang.module.ResolvedModule;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Stream;
import warren.agent.Agent;
import warren.agent.base.config.AgentConfig;

/// Run by `packaging/train` to fill the agent's AOT cache: an agent serves some commands. It joins
/// no cluster, because that would change this machine's network, so the remaining classes that a
/// node needs are loaded by name.
final class AgentTraining {
    /// Modules of which most agents need only a few classes. The whole cache counts as their
    /// memory.
    private static final Set<String> RARELY_USED = Set.of("warren.cli", "warren.websocket");

    private AgentTraining() {}

    static void main() throws IOException {
        Path directory = Files.createTempDirectory("warren-training-");
        try {
            AgentConfig config = AgentConfig.standard().under(directory);
            Agent.rehearse(
                    config,
                    () -> {
                        Training.run(config.socket(), "status");
                        Training.run(config.socket(), "config", "show");
                        Training.run(config.socket(), "token");
                        scrape(config.socket());
                    });
            loadWarrenClasses();
        } finally {
            delete(directory);
        }
    }

    private static void scrape(Path socket) {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(
                    US_ASCII.encode(
                            "GET /metrics HTTP/1.1\r\nHost: warren\r\nConnection: close\r\n\r\n"));
            Channels.newInputStream(channel).transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void loadWarrenClasses() throws IOException {
        ModuleLayer layer = ModuleLayer.boot();
        for (ResolvedModule resolved : layer.configuration().modules()) {
            if (resolved.name().startsWith("warren.") && !RARELY_USED.contains(resolved.name())) {
                load(layer.findModule(resolved.name()).orElseThrow(), resolved);
            }
        }
    }

    private static void load(Module module, ResolvedModule resolved) throws IOException {
        try (ModuleReader reader = resolved.reference().open();
                Stream<String> entries = reader.list()) {
            entries.filter(entry -> entry.endsWith(".class") && entry.contains("/"))
                    .map(entry -> entry.replaceAll("[.]class$", "").replace('/', '.'))
                    .forEach(type -> Class.forName(module, type));
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
