// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import warren.cluster.node.FastCurves;
import warren.control.Diagnosis;
import warren.control.DoctorResult;
import warren.control.Route;
import warren.control.Routes;

@ExtendWith(FastCurves.class)
class EditedSettingsTest {
    @Test
    void aRunningAgentReportsItsFile(@TempDir(factory = Agents.InMemory.class) Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("a.conf"), "key-rotation = 1M");
        try (Agents agents = new Agents(directory, 1)) {
            Daemon daemon = agents.init("a").daemon();
            assertEquals(
                    List.of("setting-ambiguous"),
                    daemon.status().diagnoses().stream().map(Diagnosis::code).toList());

            Files.writeString(file, "prot = 51830");
            assertEquals(
                    List.of("setting-invalid"),
                    daemon.status().diagnoses().stream().map(Diagnosis::code).toList());
            DoctorResult doctor = daemon.doctor();
            assertFalse(doctor.good());
            assertTrue(
                    doctor.diagnoses().stream()
                            .map(Diagnosis::code)
                            .toList()
                            .contains("setting-invalid"));

            Files.writeString(file, "port = 51830\nkey-rotation = 30d");
            assertEquals(List.of(), daemon.status().diagnoses());
            assertEquals(
                    List.of("port"), daemon.call(Routes.CONFIG, Route.Empty.REQUEST).pending());
        }
    }
}
