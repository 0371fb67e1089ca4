// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// The directories where container engines look for CNI plugins.
public final class CniPlugins {
    private static final String OWN =
            """
            for place in /opt /usr/lib/cni /usr/libexec/cni /usr/local; do
              [ -d "$place" ] || continue
              [ ! -d "/run/host$place" ] || continue
              mkdir -p "/run/host$place"
              mount --rbind "$place" "/run/host$place"
              mount -t tmpfs -o mode=0755 warren-lab "$place"
              find "/run/host$place" -mindepth 1 -maxdepth 1 ! -name cni ! -name libexec -exec ln -s -t "$place" {} +
            done
            for place in /usr/lib/podman /usr/libexec/podman /usr/local/lib/podman /usr/share/containers; do
              [ ! -d "$place" ] || mount -t tmpfs -o mode=0755 warren-lab "$place"
            done
            """;

    private CniPlugins() {}

    /// Gives a machine private, writable directories that contain the host's plugins. Also hides
    /// the netavark and the settings of the host's Podman, which `warren cni enable` would
    /// otherwise run. Idempotent.
    public static void own(Machine machine) {
        machine.sh(OWN);
    }
}
