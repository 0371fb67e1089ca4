// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.firewall.AccessFilters;
import warren.agent.machine.firewall.NftRuleset;
import warren.agent.machine.kernel.SocketTable;
import warren.linux.conntrack.TrackedFlow;
import warren.linux.namespace.NetworkNamespace;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// The network namespaces of a [MemoryHost]: their listening sockets, and what the loaded rulesets
/// let pass between them.
public final class MemoryNamespaces {
    private record Socket(
            @Nullable IpAddress container, boolean tcp, SocketTable.Listener listener) {}

    private final MemoryHost host;
    private final List<Socket> sockets = new ArrayList<>();

    /// The container whose namespace the next call uses; null for the host's.
    private @Nullable Container current;

    /// Each TCP connection that was tried from this host, as "SOURCE DESTINATION:PORT".
    public final List<String> attempts = new ArrayList<>();

    /// The conntrack entries of each container, by its address.
    public final Map<IpAddress, List<TrackedFlow>> conntrack = new HashMap<>();

    /// The containers whose conntrack tables were listed.
    public final List<IpAddress> scanned = new ArrayList<>();

    /// Runs after each listing of a conntrack table, and may make the listing fail.
    public Loop.Task afterScan = () -> {};

    /// The container of each request to reset accepted connections.
    public final List<IpAddress> resets = new ArrayList<>();

    /// The names for which Docker's resolver may not answer while the agent is down.
    public Set<String> guardedNames = Set.of();

    /// Whether the DNS queries of containers fail.
    public boolean dnsBlocked;

    /// Whether all packets to this host's containers are lost, although its tunnel works.
    public boolean containersCutOff;

    /// The error with which the kernel of each container refuses to send; null if it sends.
    public @Nullable String sendError;

    MemoryNamespaces(MemoryHost host) {
        this.host = host;
    }

    /// @param container null for a socket of the host itself
    public void listen(@Nullable IpAddress container, boolean tcp, String bound, int port) {
        sockets.add(
                new Socket(
                        container,
                        tcp,
                        new SocketTable.Listener(IpAddress.parse(bound), port, false)));
    }

    /// Simulated threads nest while one of them sleeps, so the work must not read [#source] after
    /// it has slept.
    <T> T inside(@Nullable Container container, NetworkNamespace.Work<T, IOException> work)
            throws IOException {
        current = container;
        try {
            return work.run();
        } finally {
            current = null;
        }
    }

    /// Returns the address of the current container, and leaves its namespace.
    @Nullable IpAddress source() {
        IpAddress address = current == null ? null : current.address();
        current = null;
        return address;
    }

    List<SocketTable.Listener> listeners(@Nullable IpAddress container, boolean tcp) {
        return sockets.stream()
                .filter(it -> it.tcp == tcp && Objects.equals(it.container, container))
                .map(Socket::listener)
                .toList();
    }

    boolean accepts(IpAddress to, int port) {
        return listeners(host.has(to) ? null : to, true).stream()
                .anyMatch(
                        it ->
                                it.port() == port
                                        && !it.address().toInetAddress().isLoopbackAddress());
    }

    /// Whether this host's ruleset admits a packet.
    ///
    /// @param source null for the sending host itself
    /// @param port a TCP port; 0 for a ping
    boolean admits(MemoryHost sender, @Nullable IpAddress source, IpAddress to, int port) {
        if ((containersCutOff && sender != host && !host.has(to))
                || (source != null && sender.namespaces().sendError != null)) {
            return false;
        }
        NftRuleset rules = host.filter().rules();
        if (rules == null || !to.isV4() || (source == null && sender == host)) {
            return true;
        }
        if (!Objects.equals(network(sender, source), network(host, to))) {
            return host.has(to) && sender == host && port == 0; // its gateway answers pings
        }
        if (host.has(to)) {
            return port == 0 || rules.hostPorts().served().contains(port);
        }
        return Stream.concat(rules.access().targets().stream(), rules.access().pending().stream())
                .filter(it -> it.address().equals(to))
                .allMatch(
                        it ->
                                it.permits().stream()
                                        .anyMatch(permit -> permits(permit, source, port)));
    }

    private static boolean permits(AccessFilters.Permit permit, IpAddress source, int port) {
        return (permit.sources() == null || (source != null && permit.sources().contains(source)))
                && (permit.protocols().isEmpty()
                        || (permit.protocols().contains("tcp")
                                && port >= Math.max(1, permit.firstPort())
                                && port <= permit.lastPort()));
    }

    /// Null for the default network.
    private static @Nullable IpPrefix network(MemoryHost on, @Nullable IpAddress address) {
        return address == null
                ? null
                : on.filter().rules().isolation().here().stream()
                        .filter(it -> it.contains(address))
                        .findFirst()
                        .orElse(null);
    }
}
