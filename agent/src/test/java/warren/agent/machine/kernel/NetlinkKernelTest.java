// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import warren.agent.machine.process.Tool;
import warren.linux.testing.Namespaces;

@Tag("root")
class NetlinkKernelTest {
    @Test
    void aSnapshotIsReusedOnlyWhileNothingChanges() throws IOException {
        try (var here = Namespaces.createUnnamed()) {
            here.run(
                    () -> {
                        try (Kernel kernel = NetlinkKernel.open()) {
                            for (String change :
                                    List.of(
                                            "link add one type veth peer name two",
                                            "link set one up",
                                            "address add 192.0.2.1/24 dev one",
                                            "route add 198.51.100.0/24 dev one",
                                            "link set one mtu 1400",
                                            "link delete one")) {
                                Snapshot before = kernel.snapshot();
                                Tool.run("", ("ip " + change).split(" "));
                                Snapshot after = kernel.refresh(before);
                                assertNotEquals(before, after, change);
                                assertEquals(
                                        after,
                                        kernel.refresh(before),
                                        "an older snapshot stays outdated");
                            }
                            Snapshot quiet = kernel.snapshot();
                            assertSame(quiet, kernel.refresh(quiet));
                        }
                        return true;
                    });
        }
    }
}
