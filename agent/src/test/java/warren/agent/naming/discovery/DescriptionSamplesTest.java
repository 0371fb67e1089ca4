// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import warren.agent.base.store.StateSamples;
import warren.cluster.node.NodeId;

/// Reads the `descriptions` directory that 542508b9 wrote.
final class DescriptionSamplesTest {
    private static final String OWNER = "542508b9/runner";

    @Test
    void anotherNodesContainerKeepsItsLabels(@TempDir Path directory) throws IOException {
        var store =
                new DescriptionStore(StateSamples.copy("542508b9/gateway", directory).directory());
        store.load();
        String id = StateSamples.status(OWNER, "/shared").stringValue();
        Description description =
                store.get(new ContainerKey(NodeId.parse(StateSamples.id(OWNER)), id)).decode();
        assertEquals("shop", description.name());
        assertEquals("true", description.labels().get("traefik.enable"));
    }
}
