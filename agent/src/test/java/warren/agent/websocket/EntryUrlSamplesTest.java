// SPDX-License-Identifier: Apache-2.0
package warren.agent.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateSamples;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeRecord;
import warren.net.WebSocketUrl;

/// Reads the `entry-points` file that 44c7da73 wrote after `warren join --via`.
final class EntryUrlSamplesTest {
    private static final String SAMPLE = "44c7da73/gateway";

    @Test
    void theUrlOfTheJoinComesBeforeTheAdvertisedUrl(@TempDir Path directory) throws IOException {
        NodeFiles files = StateSamples.copy(SAMPLE, directory);
        NodeRecord seed =
                files.load().others().stream()
                        .map(KnownNode::record)
                        .filter(it -> it.name().equals("a"))
                        .findFirst()
                        .orElseThrow();
        WebSocketUrl via = WebSocketUrl.parse(StateSamples.status(SAMPLE, "/via").stringValue());
        assertEquals(List.of(via, seed.entryPoint()), new EntryUrls(files.directory()).of(seed));
    }
}
