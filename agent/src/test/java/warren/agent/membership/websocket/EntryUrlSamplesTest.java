// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateSamples;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeRecord;
import warren.net.WebSocketUrl;

/// Reads the `entry-points` file that earlier releases wrote after `warren join --via`.
@ParameterizedClass
@ValueSource(strings = {"44c7da73", "542508b9", "82335dca"})
final class EntryUrlSamplesTest {
    @Parameter String release;

    @Test
    void theUrlOfTheJoinComesBeforeTheAdvertisedUrl(@TempDir Path directory) throws IOException {
        NodeFiles files = StateSamples.copy(gateway(), directory);
        NodeRecord seed =
                files.load().others().stream()
                        .map(KnownNode::record)
                        .filter(it -> it.name().equals("a"))
                        .findFirst()
                        .orElseThrow();
        WebSocketUrl via = WebSocketUrl.parse(StateSamples.status(gateway(), "/via").stringValue());
        assertEquals(List.of(via, seed.entryPoint()), new EntryUrls(files.directory()).of(seed));
    }

    private String gateway() {
        return release + "/gateway";
    }
}
