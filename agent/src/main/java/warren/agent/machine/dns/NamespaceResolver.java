// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.dns;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.ContainerDnsRules;
import warren.agent.machine.kernel.Conntrack;
import warren.agent.machine.kernel.NodeNetwork;
import warren.linux.namespace.NamespaceId;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.netfilter.Nftables;
import warren.linux.route.Link;
import warren.linux.route.LinkSettings;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;

/// The resolver in one container's network namespace: its sockets and its redirect rules. The
/// sockets keep the namespace alive until [#close]. Guarded by [ContainerResolvers].
final class NamespaceResolver implements Closeable {
    private static final Logger LOG = System.getLogger(NamespaceResolver.class.getName());

    /// A socket on 127.0.0.11 in `/proc/net/udp`, on a little-endian machine.
    private static final String DOCKER_SOCKET = ": 0B00007F:";

    /// How often to check that nothing in the container has flushed the rules.
    static final long VERIFY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final @Nullable DockerUpstream docker;
    private final DnsListener listener;
    private volatile Sockets.InContainer sockets;
    private volatile List<IpAddress> addresses;
    private @Nullable ContainerDnsRules installed;
    private long verifiedNanos;

    /// Stays open, because entering the namespace would be most of the cost of an idle container.
    private final Nftables nftables;

    /// The generation of the namespace's nftables before the rules were last verified.
    private int verifiedGeneration;

    /// Opens the sockets. Queries reach them after [#update].
    NamespaceResolver(
            DnsListener.Shared shared, Upstream host, NamespaceId id, List<Container> attachments)
            throws IOException {
        this.sockets = forwardingSockets(attachments, id);
        this.addresses = attachments.stream().map(Container::address).toList();
        try (NetworkNamespace namespace = sockets.openNamespace()) {
            enableLoopback(namespace);
            countBytes(namespace);
            boolean isDocker =
                    attachments.getFirst().isDocker()
                            || namespace.run(NamespaceResolver::hasDockerSocket);
            this.docker = isDocker ? new DockerUpstream(shared.poller(), () -> sockets) : null;
            Upstream upstream = docker == null ? host : docker;
            InetSocketAddress local = port(ContainerDnsRules.PORT);
            this.nftables = namespace.run(Nftables::open);
            try {
                this.listener =
                        namespace.run(
                                () -> DnsListener.open(shared, local, _ -> addresses, upstream));
            } catch (IOException e) {
                nftables.close();
                throw e;
            }
        }
    }

    private static Sockets.InContainer forwardingSockets(
            List<Container> attachments, NamespaceId id) {
        Path path = attachments.getFirst().namespacePath();
        return new Sockets.InContainer(path, id, ContainerDnsRules.FORWARDER);
    }

    /// Docker does this too, but possibly later.
    private static void enableLoopback(NetworkNamespace namespace) throws IOException {
        try (Rtnetlink inside = Rtnetlink.open(namespace)) {
            Link loopback = inside.link("lo");
            if (loopback != null) {
                inside.linkSet(loopback.index(), LinkSettings.NONE.withUp(true));
            }
        }
    }

    /// The DNS rules make the namespace track its connections, which `warren connections` lists.
    private static void countBytes(NetworkNamespace namespace) {
        try {
            boolean _ =
                    namespace.run(
                            () -> {
                                Conntrack.countBytes();
                                return true;
                            });
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "bytes not counted reason={0}", e.getMessage());
        }
    }

    /// True for a Docker container that was added with `warren attach`.
    private static boolean hasDockerSocket() throws IOException {
        return Files.readString(Path.of("/proc/thread-self/net/udp")).contains(DOCKER_SOCKET);
    }

    private static InetSocketAddress port(int port) {
        return new InetSocketAddress(ContainerDnsRules.RESOLVER.toInetAddress(), port);
    }

    /// @param attachments all that share this namespace
    /// @param hostRules the rules for a namespace without Docker's resolver
    void update(
            List<Container> attachments,
            ContainerDnsRules hostRules,
            ContainerDnsRules dockerRules,
            long nowNanos)
            throws IOException {
        expireQueries(nowNanos);
        addresses = attachments.stream().map(Container::address).toList();
        sockets = forwardingSockets(attachments, sockets.id());
        ContainerDnsRules wanted = docker == null ? hostRules.keeping(installed) : dockerRules;
        if (!wanted.equals(installed) || nowNanos - verifiedNanos >= VERIFY_NANOS) {
            int generation = nftables.generation();
            if (!wanted.equals(installed) || generation != verifiedGeneration) {
                try (NetworkNamespace namespace = sockets.openNamespace()) {
                    wanted.install(namespace, nftables);
                }
            }
            verifiedGeneration = generation;
            installed = wanted;
            verifiedNanos = nowNanos;
        }
        // Turns the redirect on. Sent each time, because a firewall in the container may drop it.
        listener.send(new byte[1], port(ContainerDnsRules.UP_PORT));
    }

    /// Fails the forwarded queries that have timed out. Makes no system call while there are none.
    void expireQueries(long nowNanos) {
        if (docker != null) {
            docker.expire(nowNanos);
        }
    }

    /// Queries the server that the container's `resolv.conf` names. Any thread; blocks.
    byte[] query(DnsQuery query) throws IOException {
        IpAddress server = docker == null ? NodeNetwork.GATEWAY_IPV4 : ContainerDnsRules.RESOLVER;
        return DnsExchange.run(
                new Sockets.InContainer(sockets.path(), sockets.id(), null),
                new InetSocketAddress(server.toInetAddress(), ContainerDnsRules.DNS_PORT),
                query,
                query.id(),
                Duration.ofSeconds(3));
    }

    /// Makes new queries bypass the agent, which is about to stop.
    ///
    /// The rules then drop negative UDP responses for 4 s, so that the client's retry can reach a
    /// restarted agent. Until five minutes have passed, they turn NXDOMAIN into SERVFAIL, which
    /// clients do not cache, and after which musl skips its other search domains. Under Docker's
    /// `userns-remap`, recent kernels forbid that change. Docker's responses also pass unchanged
    /// over TCP, and for single-label names in a container that has an `ndots` option.
    void bypass() {
        listener.send(new byte[1], port(ContainerDnsRules.DOWN_PORT));
    }

    void removeRules() throws IOException {
        try (NetworkNamespace namespace = sockets.openNamespace()) {
            ContainerDnsRules.remove(namespace);
        }
    }

    @Override
    public void close() {
        listener.close();
        nftables.close();
        if (docker != null) {
            docker.close();
        }
    }
}
