// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Attacher;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.Forwarders;
import warren.agent.machine.dns.DnsHandler;
import warren.agent.machine.dns.DnsListeners;
import warren.agent.machine.ebpf.FailClosedFilters;
import warren.agent.machine.ebpf.FastPath;
import warren.agent.machine.firewall.AddressTranslator;
import warren.agent.machine.firewall.PacketFilter;
import warren.agent.machine.kernel.ByteCounts;
import warren.agent.machine.kernel.Conntrack;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.SocketTable;
import warren.agent.machine.tunnel.Tunnel;
import warren.cluster.node.ClusterId;
import warren.cluster.node.RecordJudge;
import warren.control.Diagnosis;
import warren.linux.conntrack.TrackedFlow;
import warren.linux.namespace.NetworkNamespace;
import warren.linux.route.NetworkEvent;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.WebSocketUrl;
import warren.websocket.JoinStream;
import warren.websocket.ProxySettings;

/// The machine that a node runs on: time, threads, the network stack and sockets. Files and DNS
/// names do not go through it; the agent uses the JDK for them. Thread-safe. The caller closes what
/// it opens.
public interface Host extends InstantSource {
    /// The clock of all deadlines, like [System#nanoTime].
    long nanoTime();

    /// Blocks the calling thread, and fails if it is interrupted. Never call it on a loop.
    void sleep(long nanos) throws IOException;

    /// Blocks until a condition holds, the timeout expires or the thread is interrupted.
    ///
    /// @return whether the condition holds
    @CanIgnoreReturnValue
    default boolean await(BooleanSupplier condition, long pollNanos, long timeoutNanos) {
        long start = nanoTime();
        try {
            while (!condition.getAsBoolean()) {
                if (nanoTime() - start >= timeoutNanos) {
                    return false;
                }
                sleep(pollNanos);
            }
            return true;
        } catch (IOException _) {
            // The thread stays interrupted.
            return condition.getAsBoolean();
        }
    }

    /// Runs work that may block on its own thread.
    void start(String name, Runnable work);

    /// Creates a loop. The caller starts it.
    Loop loop(String name, Loop.TimerHandler timerHandler);

    /// A cryptographically strong source.
    RandomGenerator random();

    /// Verifies records. Simulated hosts share one verifier, so that each record is verified only
    /// once.
    default RecordJudge recordVerifier(ClusterId cluster) {
        return new RecordJudge(cluster);
    }

    /// The machine's only tunnel; each call returns the same.
    Tunnel tunnel();

    Kernel openKernel() throws IOException;

    /// The established TCP connections.
    List<SocketTable.Connection> connections() throws IOException;

    Conntrack conntrack() throws IOException;

    /// Lists the conntrack entries in a container's network namespace, or none if the namespace is
    /// gone. The receiver runs on another thread while the caller waits.
    ///
    /// @throws IOException also if the namespace does not track its connections
    void scanConntrack(Container container, Consumer<TrackedFlow> receiver) throws IOException;

    /// The IPv4 DNS servers in use, including those behind systemd-resolved.
    List<IpAddress> dnsServers() throws IOException;

    PacketFilter openFilter(Path runDirectory);

    Attacher openAttacher() throws IOException;

    Forwarders forwarders(Path runDirectory);

    /// See [FailClosedFilters#load].
    FailClosedFilters loadFailClosedFilters() throws IOException;

    /// See [FailClosedFilters#remove].
    void removeFailClosedFilters() throws IOException;

    /// See [FastPath#load].
    FastPath loadFastPath(int vni, IpPrefix ipv6) throws IOException;

    /// See [FastPath#turnOffAll].
    boolean turnOffFastPath() throws IOException;

    /// See [FastPath#remove].
    @CanIgnoreReturnValue
    boolean removeFastPath() throws IOException;

    /// Calls `changed` after each change of links, addresses, routes or forwarding, on any thread.
    Closeable watch(Consumer<NetworkEvent> changed) throws IOException;

    /// Binds a UDP socket for members inside the tunnel, and starts to receive.
    ///
    /// @param address this node's address inside the tunnel
    /// @throws IOException if no link has the address (yet)
    GossipSocket openGossip(IpAddress address, int port, GossipSocket.Receiver receiver)
            throws IOException;

    /// Whether an address answers an ICMP echo request. Blocks the calling thread until then.
    default boolean isAnswering(IpAddress address, Duration timeout) {
        return isAnswering(address, () -> timeout);
    }

    /// @param timeout see [#sendPings]
    default boolean isAnswering(IpAddress address, Supplier<Duration> timeout) {
        return !sendPings(address, 1, 1, 0, timeout).isEmpty();
    }

    /// Whether an address answers pings of `length` bytes. Three pings are sent, so that random
    /// packet loss is not mistaken for a size limit.
    default boolean answersLargePings(IpAddress address, int length, Duration timeout) {
        return ping(address, 3, 1, length, timeout) > 0;
    }

    /// The size of a ping that an address answers: `mtu`, or else the MTU of a device, because the
    /// address may belong to a device. Null if the address answers neither size.
    default @Nullable Integer passingSize(IpAddress address, int mtu, Duration timeout) {
        return Stream.of(mtu, Math.min(mtu, NodeNetwork.DEVICE_MTU))
                .distinct()
                .filter(size -> answersLargePings(address, size, timeout))
                .findFirst()
                .orElse(null);
    }

    /// The number of replies to [#sendPings].
    default int ping(IpAddress address, int count, int enough, int size, Duration timeout) {
        return sendPings(address, count, enough, size, () -> timeout).cardinality();
    }

    /// Sends `count` pings at once, and returns which of them were answered. Blocks the calling
    /// thread until `enough` replies have arrived, or until the timeout.
    ///
    /// @param size the length of the IP packet, which is never fragmented; 0 for the shortest
    /// @param timeout asked again during the wait, because it may change with the path's latency
    BitSet sendPings(
            IpAddress address, int count, int enough, int size, Supplier<Duration> timeout);

    /// Opens a TCP connection, and closes the connection without sending data.
    ///
    /// @throws java.net.ConnectException if the connection is refused
    /// @throws java.net.SocketTimeoutException if nothing replies
    void connect(IpAddress address, int port, Duration timeout) throws IOException;

    /// The TCP sockets that listen, or the UDP sockets that accept datagrams from any sender.
    List<SocketTable.Listener> listeners(boolean tcp) throws IOException;

    /// Resets the TCP connections that clients have opened to these addresses, and returns their
    /// number.
    int resetAcceptedConnections(Set<IpAddress> addresses) throws IOException;

    /// Runs work in a container's network namespace. The work must not start a thread.
    ///
    /// @param container null for this host's own namespace
    /// @throws IOException also if the namespace is gone
    <T> T inside(@Nullable Container container, NetworkNamespace.Work<T, IOException> work)
            throws IOException;

    /// Sends an empty datagram that starts a new flow, so that firewalls on the path evaluate their
    /// rules again.
    ///
    /// @return the kernel's error if a local route or rule stops the datagram; otherwise null
    @Nullable String sendNewFlow(IpAddress address);

    /// Opens a UDP socket for path probes on all addresses, and starts to receive.
    ProbeSocket openProbes(ProbeSocket.Receiver receiver) throws IOException;

    /// Opens a socket for pings, and starts to receive.
    ///
    /// @param onReply takes the number of each answered ping, on any thread
    PingSocket openPings(LongConsumer onReply) throws IOException;

    /// Ensures that a relay process forwards for the nodes listed in the file `members` in
    /// `directory`. Call it from one thread.
    ///
    /// @return whether the relay is already running
    boolean relay(Path directory) throws IOException;

    /// The same for the WebSocket process and its settings.
    boolean webSocket(Path directory) throws IOException;

    /// Why the agent or one of its processes still runs an earlier build, one sentence each. Any
    /// thread.
    default List<Diagnosis> outdatedProcesses() {
        return List.of();
    }

    /// See [warren.agent.machine.tunnel.WgProfile].
    default @Nullable Diagnosis wgProblem() {
        return null;
    }

    /// Connects to a member's join port.
    JoinConnection dial(InetAddress address, int port) throws IOException;

    /// Connects to an entry point's join port over WebSocket.
    ///
    /// @throws JoinStream.AgentStoppedException if only its agent does not answer
    JoinConnection dial(WebSocketUrl url, ProxySettings proxies) throws IOException;

    /// Accepts join exchanges on every address of the host, IPv4 and IPv6.
    JoinPort listen(int port, JoinHandler handler) throws IOException;

    /// Listens on the join port until a connection begins with the greeting. See [JoinPort#dial].
    ///
    /// @param giveUp polled several times per second
    /// @return null after the timeout, or when it has given up
    @Nullable JoinConnection awaitIssuer(
            int port, byte[] greeting, Duration timeout, BooleanSupplier giveUp) throws IOException;

    /// Creates the listeners for DNS queries, on the host and inside containers.
    DnsListeners openDns(DnsHandler onHost, DnsHandler inContainers) throws IOException;

    AddressTranslator openTranslator();

    /// Keeps the kernel from assigning these ports by chance, and releases those of an earlier
    /// call. The reservation outlives the agent.
    void reservePorts(Set<Integer> ports, Path runDirectory);

    /// Checks the join port before the machine becomes a node.
    ///
    /// @throws IOException if another program uses the port
    void refuseTakenJoinPort(int port) throws IOException;

    /// Checks the tunnel's UDP port in the same way.
    void refuseTakenTunnelPort(int port) throws IOException;

    /// The link's traffic counters; zero if there is no such link.
    ByteCounts linkBytes(String name) throws IOException;
}
