// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.control.TrustRequest;
import warren.lab.WarrenNode;

/// Records the state of an [OldCluster] in `systemtest/target/state`. It runs only when selected by
/// name; see `agent/src/test/resources/state/README.md`.
@Tag("root")
final class StateSampleGenerator {
    /// Has the release's own classes write the files that need an engine or a key dispute.
    private static final String OPTIONAL_FILES =
            """
            import warren.agent.store.*;

            void main() throws IOException {
                var files = new NodeFiles(StateDirectory.open(Path.of("/var/lib/warren")));
                var peer = files.load().others().getFirst().record();
                files.saveKeyOwners(Map.of(peer.content().wireguardKey(), peer.id()));
                files.enableDocker(true);
                files.enableCni(true);
            }
            """;

    @Test
    void format1() throws IOException {
        try (OldCluster cluster = new OldCluster("4000774")) {
            cluster.form("");
            List.of(cluster.a, cluster.b, cluster.e).forEach(node -> node.stopAgent("TERM"));
            for (WarrenNode node : cluster.status.keySet()) {
                save(cluster, node, "4000774");
            }
        }
    }

    @Test
    void format2() throws IOException {
        try (OldCluster cluster = new OldCluster("3e15212")) {
            cluster.form("");
            WarrenNode node = cluster.b;
            node.ask(agent -> agent.trust(new TrustRequest("10.9.0.0/24", false)));
            node.stopAgent("TERM");
            node.machine().write("/run/Write.java", OPTIONAL_FILES);
            String jars = Path.of(cluster.launcher).resolveSibling("../lib/*").toString();
            node.machine()
                    .run(
                            System.getProperty("java.home") + "/bin/java",
                            "-cp",
                            jars,
                            "/run/Write.java")
                    .orFail();
            save(cluster, node, "3e15212");
        }
    }

    private static void save(OldCluster cluster, WarrenNode node, String commit)
            throws IOException {
        Path target = Path.of("target/state", commit, node.machine().name());
        Files.createDirectories(target);
        try (Stream<Path> files = Files.list(node.machine().file("/var/lib/warren"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.write(target.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
        Files.writeString(
                Path.of(target + "-status.json"), cluster.status.get(node).toPrettyString() + "\n");
    }
}
