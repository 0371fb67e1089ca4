// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.machine.host.GossipSocket;
import warren.control.ContainerStatus;
import warren.control.MalformedJsonException;
import warren.control.Message;
import warren.net.IpAddress;

/// Replays a diagnostic request that an earlier release wrote. `testing/systemtest/wire-samples`
/// creates the samples.
final class DiagnosticSamplesTest {
    private static final int PORT = 822;
    private static final int HEADER = 9;

    @TempDir(factory = Agents.InMemory.class)
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = "82335dca")
    void anAgentAnswersInTheSameFormat(String release) throws Exception {
        List<byte[]> samples =
                Files.readAllLines(Path.of("src/test/resources/wire", release, "diagnostics.txt"))
                        .stream()
                        .map(Base64.getDecoder()::decode)
                        .toList();
        try (Agents agents = new Agents(directory, 1)) {
            Agents.Agent a = agents.init("alpha");
            Agents.Agent b = agents.join("beta", a);
            agents.pass(Duration.ofSeconds(10));
            List<byte[]> answers = new ArrayList<>();
            try (GossipSocket socket =
                    a.host().openGossip(address(a), PORT, (_, answer) -> answers.add(answer))) {
                socket.send(address(b), samples.get(0));
                agents.pass(Duration.ofSeconds(1));
            }
            assertEquals(1, answers.size());
            assertArrayEquals(
                    Arrays.copyOf(samples.get(1), HEADER),
                    Arrays.copyOf(answers.getFirst(), HEADER));
            assertEquals(new ContainerStatus("beta", "10.100.0.1"), content(samples.get(1)));
            assertTrue(content(answers.getFirst()).address().startsWith("10.100."));
        }
    }

    private static ContainerStatus content(byte[] datagram) throws MalformedJsonException {
        return Message.read(
                ContainerStatus.class, Arrays.copyOfRange(datagram, HEADER, datagram.length));
    }

    private static IpAddress address(Agents.Agent agent) {
        return IpAddress.parse(agent.status().node().address());
    }
}
