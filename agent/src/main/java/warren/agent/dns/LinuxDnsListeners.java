// SPDX-License-Identifier: Apache-2.0
package warren.agent.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.agent.container.Container;
import warren.agent.firewall.ContainerDnsRules;
import warren.agent.kernel.NodeNetwork;
import warren.agent.kernel.PortHolder;
import warren.net.IpAddress;

/// The real sockets: in each container, on the containers' gateway and on the host's loopback.
public final class LinuxDnsListeners implements DnsListeners {
    private static final IpAddress LOCALHOST = IpAddress.parse("127.0.0.1");
    public static final int HOST_PORT = 61053;

    private final DnsListener.Shared shared;
    private final Upstream upstream;
    private final ContainerResolvers containers;

    /// Guarded by `this`.
    private final Map<IpAddress, DnsListener> onHost = new HashMap<>();

    private final Map<IpAddress, Failure> hostProblems = new ConcurrentHashMap<>();

    /// Serves devices if another program had port 53. It stays open while there are devices,
    /// because conntrack keeps redirecting their open flows here. Written under `this`.
    private volatile @Nullable DnsListener fallback;

    /// Why devices are served at neither port; empty if they are.
    private volatile List<Failure> deviceFailures = List.of();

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
        listen(LOCALHOST, HOST_PORT, LinuxDnsListeners::refuse);
        if (!attached.isEmpty() || devices) { // only their links have the gateway's address
            listen(NodeNetwork.GATEWAY_IPV4, ContainerDnsRules.DNS_PORT, upstream);
        }
        if (!devices) {
            closeFallback();
        }
        boolean served = fallback != null || onHost.containsKey(NodeNetwork.GATEWAY_IPV4);
        deviceFailures = devices && !served ? openFallback() : List.of();
    }

    /// Searching for the port's holder is slow, so it waits until the failure is reported.
    private record Failure(IOException cause, IpAddress address, int port) {
        String explain() {
            return PortHolder.explainEither(cause, address, port);
        }
    }

    /// Port 53 is preferred, because operators have opened that port in their firewalls.
    ///
    /// @return why neither port can be used; empty on success
    private List<Failure> openFallback() {
        try {
            fallback = open(NodeNetwork.GATEWAY_IPV4, HOST_PORT, upstream);
            return List.of();
        } catch (IOException e) {
            return List.of(
                    Objects.requireNonNull(hostProblems.get(NodeNetwork.GATEWAY_IPV4)),
                    new Failure(e, NodeNetwork.GATEWAY_IPV4, HOST_PORT));
        }
    }

    private void closeFallback() {
        if (fallback != null) {
            fallback.close();
            fallback = null;
        }
    }

    /// The host's own resolver may delegate to the loopback port, so forwarding could loop.
    private static CompletableFuture<byte[]> refuse(DnsQuery query) {
        return CompletableFuture.completedFuture(query.respond(DnsHeader.REFUSED));
    }

    private void listen(IpAddress address, int port, Upstream next) {
        if (onHost.containsKey(address)) {
            return;
        }
        try {
            onHost.put(address, open(address, port, next));
            hostProblems.remove(address);
        } catch (IOException e) {
            hostProblems.put(address, new Failure(e, address, port));
        }
    }

    private DnsListener open(IpAddress address, int port, Upstream next) throws IOException {
        InetSocketAddress local = new InetSocketAddress(address.toInetAddress(), port);
        return DnsListener.open(shared, local, LinuxDnsListeners::client, next);
    }

    /// Programs on the host count as one client, whichever loopback address they use.
    private static List<IpAddress> client(InetAddress source) {
        return List.of(
                source.isLoopbackAddress() ? NodeNetwork.GATEWAY_IPV4 : IpAddress.of(source));
    }

    @Override
    public List<String> problems() {
        return containers.problems();
    }

    @Override
    public List<String> hostProblems() {
        return hostProblems.values().stream().map(Failure::explain).toList();
    }

    @Override
    public int devicePort() {
        return fallback == null ? ContainerDnsRules.DNS_PORT : HOST_PORT;
    }

    @Override
    public boolean servesDevices() {
        return deviceFailures.isEmpty();
    }

    @Override
    public @Nullable String deviceProblem() {
        List<String> causes = deviceFailures.stream().map(Failure::explain).toList();
        return causes.isEmpty() || lacksGatewayAddress() ? null : String.join(", and ", causes);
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
        closeFallback();
        onHost.values().forEach(DnsListener::close);
        shared.poller().close();
    }
}
