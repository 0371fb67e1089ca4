// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import warren.lab.Lan;
import warren.lab.WarrenNode;

/// The built distribution, which the nodes in these tests run.
public final class Dist {
    private Dist() {}

    /// Creates a machine with Warren on the LAN.
    public static WarrenNode node(Lan lan, String name, int host) {
        return new WarrenNode(lan.machine(name, host), launcher());
    }

    public static String launcher() {
        Path launcher =
                Path.of(Objects.requireNonNull(System.getProperty("warren.dist")), "bin", "warren")
                        .toAbsolutePath()
                        .normalize();
        if (!Files.isExecutable(launcher)) {
            throw new AssertionError("no distribution at " + launcher + ": build module cli first");
        }
        return launcher.toString();
    }
}
