// SPDX-License-Identifier: Apache-2.0
package warren.agent.dns;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import warren.agent.container.Container;
import warren.agent.firewall.ContainerDnsRules;
import warren.agent.kernel.NodeNetwork;
import warren.net.IpAddress;

/// The real sockets: in each container, on the containers' gateway and on the host's loopback.
public final class LinuxDnsListeners implements DnsListeners {
    private static final IpAddress LOCALHOST = IpAddress.parse("127.0.0.1");
    private static final int HOST_PORT = 61053;

    private final DnsListener.Shared shared;
    private final Upstream upstream;
    private final ContainerResolvers containers;

    /// Guarded by `this`.
    private final Map<IpAddress, DnsListener> onHost = new HashMap<>();

    private final Map<IpAddress, String> hostProblems = new ConcurrentHashMap<>();

    public LinuxDnsListeners(DnsHandler handler, RandomGenerator random) throws IOException {
        this.shared = new DnsListener.Shared(SocketPoller.start(), handler);
        this.upstream = new HostUpstream(HostResolvers::ofHost, random);
        this.containers = new ContainerResolvers(shared, upstream);
    }

    @Override
    public synchronized void serve(Collection<Container> attached, boolean devices) {
        containers.serve(attached);
        listen(LOCALHOST, HOST_PORT, LinuxDnsListeners::refuse);
        if (!attached.isEmpty() || devices) { // only their links have the gateway's address
            listen(NodeNetwork.GATEWAY_IPV4, ContainerDnsRules.DNS_PORT, upstream);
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
            InetSocketAddress local = new InetSocketAddress(address.toInetAddress(), port);
            onHost.put(address, DnsListener.open(shared, local, LinuxDnsListeners::client, next));
            hostProblems.remove(address);
        } catch (IOException e) {
            hostProblems.put(address, String.valueOf(e.getMessage()));
        }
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
        return List.copyOf(hostProblems.values());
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
}
