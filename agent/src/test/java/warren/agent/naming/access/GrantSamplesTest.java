// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateSamples;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeId;
import warren.net.IpAddress;

/// Reads the grant messages and files that earlier releases wrote.
@ParameterizedClass
@ValueSource(strings = "82335dca")
final class GrantSamplesTest {
    @Parameter String release;

    @TempDir Path directory;

    @Test
    void messagesKeepTheirLayout() throws IOException {
        NamedAddress web = new NamedAddress("web", IpAddress.parse("10.100.0.2"));
        NamedAddress api = new NamedAddress("api", IpAddress.parse("10.100.200.3"));
        List<GrantMessage> messages =
                List.of(
                        new GrantMessage.Request(1, 2, Set.of(web, api), Set.of(web)),
                        new GrantMessage.Granted(3, 4, Set.of(api)),
                        new GrantMessage.Retry(5, -6),
                        new GrantMessage.Recall());
        List<String> lines =
                Files.readAllLines(Path.of("src/test/resources/wire", release, "grants.txt"));
        assertEquals(messages.size(), lines.size());
        for (int i = 0; i < lines.size(); i++) {
            byte[] sample = Base64.getDecoder().decode(lines.get(i));
            assertEquals(messages.get(i), GrantMessage.parse(sample));
            assertArrayEquals(sample, messages.get(i).encode());
        }
    }

    @Test
    void keepsIssuedGrants() throws IOException {
        assertEquals(grantWithNodeA("api", "10.100.0.7"), load(gateway(), NodeFiles.GRANTS));
    }

    @Test
    void keepsHeldGrants() throws IOException {
        assertEquals(
                grantWithNodeA("cache", "10.100.0.8"), load(gateway() + "-backup", "grants-held"));
    }

    private Map<NodeId, Set<NamedAddress>> load(String sample, String file) throws IOException {
        NodeId self = NodeId.parse(StateSamples.id(gateway()));
        return new GrantsFile(self)
                .in(StateSamples.copy(sample, directory).directory(), file)
                .load();
    }

    private Map<NodeId, Set<NamedAddress>> grantWithNodeA(String name, String address) {
        return Map.of(
                NodeId.parse(StateSamples.status(gateway(), "/seed").stringValue()),
                Set.of(new NamedAddress(name, IpAddress.parse(address))));
    }

    private String gateway() {
        return release + "/gateway";
    }
}
