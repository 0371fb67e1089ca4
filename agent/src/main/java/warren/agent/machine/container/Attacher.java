// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.namespace.NamespaceId;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Connects containers to the host and disconnects them. Confined to one thread. The
/// reconciler configures the host's end: sysctls, addresses, routes, the ruleset and link state.
public interface Attacher extends AutoCloseable {
    /// Identifies the namespace at a path.
    NamespaceId identify(Path netns) throws IOException;

    /// Creates the veth pair with the host's end down, and configures the container's end. Rolls
    /// back on failure. If an engine moves the container's end, that end stays on the host,
    /// unconfigured.
    ///
    /// @param ipv6 the container's second address
    /// @param network the prefixes of the network that it is on
    /// @param internal whether that network has no external access, so that any other network gets
    ///     the default route
    /// @throws IOException also if the container already has an interface of that name
    void attach(
            Container container, IpAddress ipv6, List<IpPrefix> network, boolean internal, int mtu)
            throws IOException;

    /// Adds the routes that the container's namespace has lost with another of its links. Not for
    /// an end that an engine moves. See [#attach] for the parameters.
    void restoreRoutes(Container container, List<IpPrefix> network, boolean internal)
            throws IOException;

    /// Deletes the pair, if there is one.
    void detach(Container container) throws IOException;

    /// Whether the namespace that the container was attached with still exists.
    boolean isAlive(Container container) throws IOException;

    /// The current state of the container's end; null if it is gone. Not for an end that an engine
    /// moves.
    @Nullable ContainerLink link(Container container) throws IOException;

    /// What cuts the container off from inside; null if nothing does, or if its namespace cannot be
    /// inspected.
    ///
    /// @param network the IPv4 prefix of the network that it is on
    @Nullable LinkFault fault(Container container, IpPrefix network);

    /// Whether the container has its IPv4 address, but not this IPv6 address. False if its
    /// namespace cannot be inspected.
    boolean lacksIpv6(Container container, IpAddress ipv6);

    /// Sets the MTU of the container's end, if it differs.
    void resize(Container container, int mtu) throws IOException;

    @Override
    void close();
}
