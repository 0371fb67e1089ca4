// SPDX-License-Identifier: Apache-2.0
package warren.agent.device;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateSamples;
import warren.wireguard.X25519;

/// Reads the `devices.json` that 44c7da73 wrote.
final class DeviceSamplesTest {
    private static final String SAMPLE = "44c7da73/gateway";

    @Test
    void theKeysMatchTheConfigurationThatTheDeviceReceived() throws IOException {
        DevicesFile file =
                DevicesFile.parse(
                        Files.readAllBytes(StateSamples.path(SAMPLE).resolve(NodeFiles.DEVICES)));
        List<String> laptop = StateSamples.status(SAMPLE, "/laptop").stringValue().lines().toList();
        assertTrue(laptop.contains("PublicKey = " + new X25519().publicKey(file.key()).toBase64()));
        assertTrue(
                laptop.contains(
                        "PresharedKey = " + file.devices().getFirst().presharedKey().toBase64()));
    }
}
