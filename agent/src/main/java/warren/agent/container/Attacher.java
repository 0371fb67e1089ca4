// SPDX-License-Identifier: Apache-2.0
package warren.agent.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Connects containers to the host and disconnects them. Confined to the reconcile loop. The
/// reconciler does the rest for the host's end: settings, addresses, routes, the guard, and setting
/// it up.
public interface Attacher extends AutoCloseable {
    /// Identifies the namespace at a path.
    NamespaceId identify(Path netns) throws IOException;

    /// Makes the pair, its host's end down, and sets up the container's; undoes itself where it
    /// fails. Where an engine moves the container's end, it is left on the host as it is made.
    ///
    /// @param ipv6 the container's second address
    /// @param network the prefixes of the network that it is on
    /// @throws IOException also if the container already has an interface of that name
    void attach(Container container, IpAddress ipv6, List<IpPrefix> network, int mtu)
            throws IOException;

    /// Deletes the pair, if there is one.
    void detach(Container container) throws IOException;

    /// Whether the namespace that the container was attached with is still there.
    boolean isAlive(Container container) throws IOException;

    /// The container's end, as it is now; null if it is gone. Not for one that an engine moves.
    @Nullable ContainerLink link(Container container) throws IOException;

    /// Sets the MTU of the container's end, if it differs.
    void resize(Container container, int mtu) throws IOException;

    @Override
    void close();
}
