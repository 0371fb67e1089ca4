// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.device;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateSamples;
import warren.wireguard.X25519;

/// Reads the files about devices that earlier releases wrote.
final class DeviceSamplesTest {
    @Test
    void aDeviceKeepsItsLastEndpoint(@TempDir Path directory) throws IOException {
        var state = StateSamples.copy("542508b9/gateway", directory).directory();
        Device laptop = DevicesFile.parse(state.read(NodeFiles.DEVICES)).devices().getFirst();
        assertEquals("10.9.0.7:40000", String.valueOf(new LastEndpoints(state, 0).of(laptop)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"44c7da73/gateway", "542508b9/gateway", "82335dca/gateway"})
    void theKeysMatchTheConfigurationThatTheDeviceReceived(String sample) throws IOException {
        DevicesFile file =
                DevicesFile.parse(
                        Files.readAllBytes(StateSamples.path(sample).resolve(NodeFiles.DEVICES)));
        List<String> laptop = StateSamples.status(sample, "/laptop").stringValue().lines().toList();
        assertTrue(laptop.contains("PublicKey = " + new X25519().publicKey(file.key()).toBase64()));
        assertTrue(
                laptop.contains(
                        "PresharedKey = " + file.devices().getFirst().presharedKey().toBase64()));
    }
}
