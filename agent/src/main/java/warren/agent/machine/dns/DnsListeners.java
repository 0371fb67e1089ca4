// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.control.Diagnosis;

/// All of a node's DNS sockets. Thread-safe.
public interface DnsListeners extends Closeable {
    /// Serves exactly these containers. Those whose namespace exists are served on return.
    ///
    /// @param devices whether the node has any
    void serve(Collection<Container> containers, boolean devices);

    /// Keeps Docker's resolver from answering for these names while the agent is down. Does not
    /// block.
    void guard(Set<String> names);

    /// Why containers cannot resolve names.
    List<Diagnosis> problems();

    /// Why programs on the host cannot resolve names, one sentence each.
    List<String> hostProblems();

    /// Whether devices can resolve names, or the node has none.
    boolean servesDevices();

    /// Why [#servesDevices] is false; null if it is true, or if the devices have no link. Slow,
    /// because it searches for the program that holds the port.
    @Nullable String deviceProblem();

    /// Sends a query from inside a container's namespace, as a program there would. Blocks.
    byte[] queryFrom(Container container, DnsQuery query) throws IOException;
}
