// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// Control groups belong to the host, not to a [Machine]: who starts a container engine removes
/// what it made.
final class Cgroups {
    private Cgroups() {}

    /// A name for the groups of an engine, of which there is one on each machine.
    static String name(String engine, Machine machine) {
        return "warren-lab-" + engine + "-" + machine.pid();
    }

    /// Removes all groups whose path contains the name. Their processes must have ended.
    static void remove(String name) {
        String find = "find /sys/fs/cgroup -depth -path \"*/$0*\" -type d -exec rmdir {} +";
        Command.run("sh", "-c", find, name);
    }
}
