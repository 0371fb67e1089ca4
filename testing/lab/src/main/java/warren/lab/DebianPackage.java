// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.nio.file.Path;

/// Installs a `.deb` on a [Machine] with the host's `dpkg`. The host's files do not change.
public final class DebianPackage {
    /// The machine's `/etc` and `/var/lib` link to the directories below `/run/host`. The triggers
    /// would only index the host's manual pages.
    private static final String INSTALL =
            """
            for directory in /usr /var/cache /var/log /run/host/etc /run/host/var/lib; do
              layer=/run/layers$directory
              mkdir -p "$layer/changes" "$layer/work"
              mount -t overlay -o "lowerdir=$directory,upperdir=$layer/changes,workdir=$layer/work" \\
                warren-lab "$directory"
            done
            dpkg --no-triggers --install "$0"
            """;

    private DebianPackage() {}

    /// Call it once for a machine, before starting programs there. The machine has no systemd, so
    /// the package starts no service.
    public static void install(Machine machine, Path deb) {
        machine.run("sh", "-ec", INSTALL, deb.toAbsolutePath().toString()).orFail();
    }
}
