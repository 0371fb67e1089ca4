// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// Cgroups belong to the host, not to a [Machine], so code that starts a container engine must
/// remove the engine's cgroups.
final class Cgroups {
    private Cgroups() {}

    /// A name for an engine's cgroups. A machine runs one instance of each engine.
    static String name(String engine, Machine machine) {
        return "warren-lab-" + engine + "-" + machine.pid();
    }

    /// Removes all cgroups whose path contains the name. Their processes must have exited.
    static void remove(String name) {
        String find = "find /sys/fs/cgroup -depth -path \"*/$0*\" -type d -exec rmdir {} +";
        Command.run("sh", "-c", find, name);
    }
}
