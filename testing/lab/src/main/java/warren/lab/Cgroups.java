// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// The cgroups of a [Machine]'s container engines. Cgroups belong to the host, so they do not
/// disappear with the machine's namespaces. Thread-safe.
final class Cgroups {
    /// Searches only its own cgroups, because `find` fails if another one disappears under it.
    /// There is one hierarchy, or one for each controller.
    private static final String REMOVE =
            """
            for group in /sys/fs/cgroup/"$0"* /sys/fs/cgroup/*/"$0"*; do
                [ ! -d "$group" ] || find "$group" -depth -type d -exec rmdir {} + || exit
            done
            """;

    private final String prefix;
    private volatile boolean used;

    Cgroups(long machinePid) {
        prefix = "warren-lab-" + machinePid + "-";
    }

    /// The parent of an engine's cgroups. A machine runs one instance of each engine.
    String parent(String engine) {
        used = true;
        return "/" + prefix + engine;
    }

    /// Call after the machine's processes have exited.
    void remove() {
        if (used) {
            used = false;
            Command.run("sh", "-c", REMOVE, prefix).orFail();
        }
    }
}
