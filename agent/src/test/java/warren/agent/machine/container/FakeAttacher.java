// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.FakeKernel;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.control.RefusedException;
import warren.linux.namespace.NamespaceId;
import warren.linux.route.Route;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Containers in memory: a namespace is a path, and has at most one interface.
public final class FakeAttacher implements Attacher {
    final Map<Path, NamespaceId> namespaces = new HashMap<>();
    final Set<String> attached = new TreeSet<>();
    private final Map<String, ContainerLink> links = new HashMap<>();
    final Set<Path> taken = new HashSet<>();
    public boolean broken;
    public int aliveChecks;
    public int inspections;

    /// By container name.
    public final Map<String, LinkFault> faults = new HashMap<>();

    public Runnable onUnplug = () -> {};
    private final @Nullable FakeKernel kernel;

    FakeAttacher() {
        this(null);
    }

    /// @param kernel gets the host's ends of the pairs
    public FakeAttacher(@Nullable FakeKernel kernel) {
        this.kernel = kernel;
    }

    public void add(String path, long inode) {
        namespaces.put(Path.of(path), new NamespaceId(4, inode));
    }

    /// Lets the next attachment use a namespace that already has an interface.
    public void allowAnotherLink() {
        taken.clear();
    }

    /// Stops all containers, which removes their namespaces and links.
    public void reset() {
        if (kernel != null) {
            attached.stream()
                    .filter(name -> kernel.snapshot().link(name) != null)
                    .forEach(kernel::removeLink);
        }
        namespaces.clear();
        attached.clear();
        links.clear();
        taken.clear();
    }

    @Override
    public NamespaceId identify(Path netns) throws IOException {
        NamespaceId id = namespaces.get(netns);
        if (id == null) {
            throw RefusedException.of(netns + " is gone", null);
        }
        return id;
    }

    @Override
    public void attach(
            Container container, IpAddress ipv6, List<IpPrefix> network, boolean internal, int mtu)
            throws IOException {
        if (broken) {
            throw new IOException("the kernel says no");
        }
        if (!taken.add(container.netns())) {
            throw RefusedException.of("eth0 is taken", null);
        }
        attached.add(container.hostInterface());
        links.put(container.hostInterface(), link(container, ipv6, mtu));
        if (kernel != null) {
            kernel.addLink(container.hostInterface(), "veth", mtu, Kernel.ALIAS);
        }
    }

    @Override
    public void restoreRoutes(Container container, List<IpPrefix> network, boolean internal) {}

    @Override
    public void detach(Container container) {
        onUnplug.run();
        if (attached.remove(container.hostInterface())) {
            taken.remove(container.netns());
            links.remove(container.hostInterface());
            if (kernel != null) {
                kernel.removeLink(container.hostInterface());
            }
        }
    }

    @Override
    public boolean isAlive(Container container) {
        aliveChecks++;
        return container.namespace() == null
                ? kernel != null && kernel.snapshot().link(container.hostInterface()) != null
                : container.namespace().equals(namespaces.get(container.netns()));
    }

    @Override
    public @Nullable ContainerLink link(Container container) {
        return links.get(container.hostInterface());
    }

    /// Changes the containers' links, as a process inside may.
    public void alter(UnaryOperator<ContainerLink> change) {
        links.replaceAll((_, link) -> change.apply(link));
    }

    /// The link as configured in a namespace without another network.
    private static ContainerLink link(Container container, IpAddress ipv6, int mtu) {
        return new ContainerLink(
                container.hostInterface(),
                "02:00:00:00:00:01",
                mtu,
                true,
                List.of(container.address(), ipv6),
                List.of(
                        byGateway("0.0.0.0/0", NodeNetwork.GATEWAY_IPV4),
                        byGateway("::/0", NodeNetwork.GATEWAY_IPV6)));
    }

    private static Route byGateway(String destination, IpAddress gateway) {
        return Route.to(IpPrefix.parse(destination)).viaOnlink(gateway).dev(2).build();
    }

    @Override
    public @Nullable LinkFault fault(Container container, IpPrefix network) {
        inspections++;
        return faults.get(container.name());
    }

    /// The addresses of the containers that have disabled IPv6.
    public final Set<IpAddress> ipv4Only = new HashSet<>();

    @Override
    public boolean lacksIpv6(Container container, IpAddress ipv6) {
        return ipv4Only.contains(container.address());
    }

    @Override
    public void resize(Container container, int mtu) {}

    @Override
    public void close() {}
}
