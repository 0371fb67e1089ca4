// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.PortHolder;
import warren.control.Diagnosis;
import warren.net.IpAddress;

/// The real sockets: in each container, on the containers' gateway and on the host's loopback.
public final class LinuxDnsListeners implements DnsListeners {
    private static final IpAddress LOCALHOST = IpAddress.parse("127.0.0.1");

    /// Not 53, which a DNS server on the host may need. The ruleset leads queries for port 53 of
    /// the gateway here.
    public static final int HOST_PORT = ContainerDnsRules.PORT;

    private final DnsListener.Shared shared;
    private final Upstream upstream;
    private final ContainerResolvers containers;

    /// Guarded by `this`.
    private final Map<IpAddress, DnsListener> onHost = new HashMap<>();

    private final Map<IpAddress, Failure> hostProblems = new ConcurrentHashMap<>();

    private volatile boolean hasDevices;

    public LinuxDnsListeners(DnsHandler handler, DnsHandler inContainers, RandomGenerator random)
            throws IOException {
        this.shared = new DnsListener.Shared(SocketPoller.start(), handler);
        this.upstream = new HostUpstream(HostResolvers::ofHost, random);
        this.containers =
                new ContainerResolvers(
                        new DnsListener.Shared(
                                shared.poller(),
                                inContainers,
                                shared.queries(),
                                shared.connections()),
                        upstream);
    }

    @Override
    public synchronized void serve(Collection<Container> attached, boolean devices) {
        containers.serve(attached);
        listen(LOCALHOST, LinuxDnsListeners::refuse);
        if (!attached.isEmpty() || devices) { // only their links have the gateway's address
            listen(NodeNetwork.GATEWAY_IPV4, upstream);
        }
        hasDevices = devices;
    }

    /// Searching for the port's holder is slow, so it waits until the failure is reported.
    private record Failure(IOException cause, IpAddress address) {
        String explain() {
            return PortHolder.explainEither(cause, address, HOST_PORT);
        }
    }

    /// The host's own resolver may delegate to the loopback port, so forwarding could loop.
    private static CompletableFuture<byte[]> refuse(DnsQuery query) {
        return CompletableFuture.completedFuture(query.respond(DnsHeader.REFUSED));
    }

    private void listen(IpAddress address, Upstream next) {
        if (onHost.containsKey(address)) {
            return;
        }
        try {
            InetSocketAddress local = new InetSocketAddress(address.toInetAddress(), HOST_PORT);
            onHost.put(address, DnsListener.open(shared, local, LinuxDnsListeners::client, next));
            hostProblems.remove(address);
        } catch (IOException e) {
            hostProblems.put(address, new Failure(e, address));
        }
    }

    /// Programs on the host count as one client, whichever loopback address they use.
    private static List<IpAddress> client(InetAddress source) {
        return List.of(
                source.isLoopbackAddress() ? NodeNetwork.GATEWAY_IPV4 : IpAddress.of(source));
    }

    @Override
    public List<Diagnosis> problems() {
        return containers.problems();
    }

    @Override
    public List<String> hostProblems() {
        return hostProblems.values().stream().map(Failure::explain).toList();
    }

    @Override
    public boolean servesDevices() {
        return deviceFailure() == null;
    }

    @Override
    public @Nullable String deviceProblem() {
        Failure failure = deviceFailure();
        return failure == null || lacksGatewayAddress() ? null : failure.explain();
    }

    private @Nullable Failure deviceFailure() {
        return hasDevices ? hostProblems.get(NodeNetwork.GATEWAY_IPV4) : null;
    }

    /// The address is missing if the devices' link could not be set up, which has its own report.
    private static boolean lacksGatewayAddress() {
        try {
            return NetworkInterface.getByInetAddress(NodeNetwork.GATEWAY_IPV4.toInetAddress())
                    == null;
        } catch (SocketException _) {
            return false;
        }
    }

    @Override
    public byte[] queryFrom(Container container, DnsQuery query) throws IOException {
        return containers.queryFrom(container, query);
    }

    @Override
    public synchronized void close() throws IOException {
        containers.close();

        onHost.values().forEach(DnsListener::close);
        shared.poller().close();
    }

    @Override
    public void guard(Set<String> names) {
        containers.guard(names);
    }
}
