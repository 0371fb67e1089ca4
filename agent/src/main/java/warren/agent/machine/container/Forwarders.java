// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/// The network namespaces of the [ExposedMachine]s. They outlive the agent, but not a reboot.
/// Confined to one thread.
public interface Forwarders {
    /// Creates a namespace that forwards a machine's ports, in place of any earlier one.
    ///
    /// @return the namespace's path
    Path start(ExposedMachine machine) throws IOException;

    /// Whether a machine has a namespace. The path from before a reboot cannot show that, because
    /// the kernel reuses the numbers of processes and namespaces.
    boolean isRunning(String name) throws IOException;

    /// Ends the namespaces of all machines but these.
    void retain(Set<String> names) throws IOException;
}
