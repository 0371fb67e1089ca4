// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.linux.testing.Namespaces;

@Tag("root")
class LinuxDnsListenersTest {
    @Test
    void aMissingGatewayAddressIsNotReportedAsAPortInUse() throws Exception {
        try (var namespace = Namespaces.createUnnamed();
                var listeners =
                        new LinuxDnsListeners(
                                (_, _, _) -> null, (_, _, _) -> null, new Random(1))) {
            // Without any address, the kernel lets a socket bind to every address.
            assertEquals(
                    0,
                    new ProcessBuilder(
                                    "nsenter",
                                    "--net=" + namespace.path(),
                                    "ip",
                                    "link",
                                    "set",
                                    "lo",
                                    "up")
                            .start()
                            .waitFor());
            Optional<String> problem =
                    namespace.run(
                            () -> {
                                listeners.serve(List.of(), true);
                                return Optional.ofNullable(listeners.deviceProblem());
                            });
            assertNull(problem.orElse(null));
        }
    }
}
