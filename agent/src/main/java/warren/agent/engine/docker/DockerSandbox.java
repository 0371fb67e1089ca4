// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.LocalSubnet;
import warren.agent.machine.firewall.PublishedPortRules;
import warren.linux.namespace.NamespaceException;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.AssignedAddress;
import warren.linux.route.Family;
import warren.linux.route.Route;
import warren.linux.route.RouteFilter;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Completes the network of a starting container with what a driver cannot ask Docker for: the
/// [LocalSubnet] and the [PublishedPortRules]. Thread-safe.
///
/// Docker cannot be given the netmask. Docker refuses an address whose subnet overlaps one of the
/// container's routes, and the default network's subnet contains the isolated subnets.
///
/// Before Docker 28, this races with the container's start, so the container may lack the subnet
/// for its first milliseconds.
final class DockerSandbox {
    private static final Logger LOG = System.getLogger(DockerSandbox.class.getName());

    private static final Duration FAST_POLL = Duration.ofMillis(3);
    private static final Duration FAST_POLL_TIME = Duration.ofSeconds(5);
    private static final Duration SLOW_POLL = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Container container;
    private final IpAddress ipv6;
    private final List<IpPrefix> subnets;
    private final List<IpPrefix> routed;

    // Guarded by `this`.
    private @Nullable PublishedPortRules pendingRules;
    private boolean done;

    /// @param subnets the network's prefixes, IPv4 and IPv6
    /// @param routed the IPv4 prefixes that Docker routes through the gateway
    /// @param rules null if the container publishes no port
    DockerSandbox(
            Container container,
            IpAddress ipv6,
            List<IpPrefix> subnets,
            List<IpPrefix> routed,
            @Nullable PublishedPortRules rules) {
        this.container = container;
        this.ipv6 = ipv6;
        this.subnets = subnets;
        this.routed = routed;
        this.pendingRules = rules;
    }

    /// Performs the setup steps for which Docker has already prepared the namespace. A failure is
    /// logged, and the container starts anyway.
    ///
    /// @return whether nothing is left to do
    synchronized boolean advance() {
        if (done) {
            return true;
        }
        Path path = container.namespacePath();
        if (!Files.exists(path)) {
            return false;
        }
        try (NetworkNamespace namespace = NetworkNamespace.open(path);
                Rtnetlink inside = Rtnetlink.open(namespace)) {
            installRules(namespace);
            done = addSubnet(inside);
        } catch (IOException e) {
            boolean isEarly =
                    e instanceof NamespaceException missing
                            && missing.reason() == NamespaceException.Reason.NOT_A_NAMESPACE;
            if (!isEarly) {
                warn("cannot add the local subnet", e.getMessage());
                done = true;
            }
        }
        return done;
    }

    /// Blocks until nothing is left to do. Docker before 28 sets up the namespace after its last
    /// call to the driver, shortly before it starts the container's process.
    void poll() {
        long startNanos = System.nanoTime();
        while (!advance()) {
            long waitedNanos = System.nanoTime() - startNanos;
            if (waitedNanos > TIMEOUT.toNanos()) {
                warn("cannot add the local subnet", container.netns() + " was not set up in time");
                cancel();
            }
            LockSupport.parkNanos(
                    (waitedNanos < FAST_POLL_TIME.toNanos() ? FAST_POLL : SLOW_POLL).toNanos());
        }
    }

    synchronized void cancel() {
        done = true;
    }

    private void installRules(NetworkNamespace namespace) {
        PublishedPortRules rules = pendingRules;
        pendingRules = null;
        try {
            if (rules != null) {
                rules.install(namespace);
            }
        } catch (IOException e) {
            warn("published ports will not reach the overlay address", e.getMessage());
        }
    }

    /// Gives the container's addresses the netmask of their network. Returns false until Docker has
    /// added the addresses and, after them, the routes.
    private boolean addSubnet(Rtnetlink inside) throws IOException {
        List<Route> routes = inside.routes(RouteFilter.all(Family.INET));
        List<AssignedAddress> addresses = inside.addresses();
        AssignedAddress ipv4 = find(addresses, container.address());
        if (ipv4 == null) {
            return false;
        }
        int link = ipv4.link();
        List<IpPrefix> present =
                routes.stream().filter(it -> it.link() == link).map(Route::destination).toList();
        if (!present.containsAll(routed)) {
            return false;
        }
        // Add the new address before deleting the old address, because a link that loses its last
        // IPv4 address loses its routes.
        inside.addressAdd(LocalSubnet.address(link, container.address(), subnets.getFirst()));
        inside.addressDelete(ipv4);
        for (IpPrefix prefix : routed) {
            inside.routeReplace(LocalSubnet.onLink(link, prefix));
        }
        AssignedAddress single = find(addresses, ipv6);
        if (single != null) { // IPv6 allows an address only once
            inside.addressDelete(single);
            inside.addressAdd(LocalSubnet.address(link, ipv6, subnets.getLast()));
        }
        return true;
    }

    private static @Nullable AssignedAddress find(List<AssignedAddress> all, IpAddress address) {
        return all.stream().filter(it -> it.address().equals(address)).findFirst().orElse(null);
    }

    private void warn(String what, @Nullable String reason) {
        LOG.log(Level.WARNING, what + " address={0} reason={1}", container.address(), reason);
    }
}
