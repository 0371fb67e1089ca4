// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;
import warren.agent.base.config.AgentConfig;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.machine.dns.DnsQuery;
import warren.agent.machine.host.MemoryDns;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.host.MemoryInternet;
import warren.agent.machine.host.MemoryNetwork;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.naming.names.Dns;
import warren.cluster.join.JoinToken;
import warren.cluster.node.Capability;
import warren.cluster.node.ClusterId;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.control.AttachRequest;
import warren.control.Diagnosis;
import warren.control.InitRequest;
import warren.control.JoinRequest;
import warren.control.KeyStatus;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.NodeStatus;
import warren.control.PeerStatus;
import warren.control.Routes;
import warren.control.Status;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.PublicKey;

/// Several agents, each on its own machine in memory. Their files are real.
final class Agents implements AutoCloseable {
    /// Set to warnings, since a hundred agents log a lot. The strong reference keeps the level.
    private static final Logger LOGGER = Logger.getLogger("warren");

    private final Path directory;
    private final MemoryNetwork network;
    private final Random random;
    private final List<Agent> all = new ArrayList<>();

    /// Creates temporary directories in memory, since agents force their files to disk all the
    /// time.
    static final class InMemory implements TempDirFactory {
        private static final Path MEMORY = Path.of("/dev/shm");

        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
                throws IOException {
            return Files.isWritable(MEMORY)
                    ? Files.createTempDirectory(MEMORY, "warren")
                    : Files.createTempDirectory("warren");
        }
    }

    Agents(Path directory, long seed) {
        LOGGER.setLevel(Level.WARNING);
        this.directory = directory;
        this.network = new MemoryNetwork(seed);
        this.random = new Random(seed);
    }

    List<Agent> all() {
        return all;
    }

    MemoryNetwork network() {
        return network;
    }

    void pass(Duration length) {
        network.pass(length);
    }

    Agent init(String name) throws IOException {
        Agent agent = new Agent(name);
        agent.daemon.init(new InitRequest(name, null, List.of(), false));
        return agent;
    }

    Agent join(String name, Agent member) throws IOException {
        Agent agent = new Agent(name);
        agent.join(member.daemon.call(Routes.TOKEN).token());
        return agent;
    }

    /// Adds a machine that is no member yet, and connects it to the internet.
    Agent host(String name, MemoryInternet internet, MemoryInternet.Uplink uplink) {
        Agent agent = new Agent(name);
        internet.connect(agent.host, uplink);
        return agent;
    }

    /// Gives every agent a container; see [Agent#attach()].
    void attachAll() throws IOException {
        for (Agent agent : all) {
            agent.attach();
        }
    }

    Agent joinEphemeral(String name, Agent member, Duration forgetAfter) throws IOException {
        Agent agent = new Agent(name);
        JoinRequest join =
                new JoinRequest(
                        member.daemon.call(Routes.TOKEN).token(),
                        name,
                        List.of(),
                        false,
                        null,
                        null);
        agent.daemon.call(Routes.JOIN_EPHEMERAL, Agents.ephemeral(join, forgetAfter.toSeconds()));
        return agent;
    }

    /// Powers a machine off for good.
    void destroy(Agent agent) throws IOException {
        agent.powerOff();
        all.remove(agent);
    }

    /// Splits the network into these machines and all others.
    void cutOff(Agent... side) {
        List<MemoryHost> hosts = Stream.of(side).map(Agent::host).toList();
        network.connect((one, other) -> hosts.contains(one) == hosts.contains(other));
    }

    /// Adds `count` machines that join at the same time, each through a random member.
    void joinTogether(int count) throws IOException {
        List<Agent> members = List.copyOf(all);
        for (int i = 0; i < count; i++) {
            Agent member = members.get(random.nextInt(members.size()));
            String token = member.daemon.call(Routes.TOKEN).token();
            Agent agent = new Agent("n" + all.size());
            agent.host.start("join", () -> agent.join(token));
        }
        pass(Duration.ofSeconds(3));
    }

    /// A random agent, determined by the seed.
    Agent any() {
        return all.get(random.nextInt(all.size()));
    }

    /// Splits the network into machines with even and with odd numbers.
    void divide() {
        Set<MemoryHost> even = new HashSet<>();
        for (int i = 0; i < all.size(); i += 2) {
            even.add(all.get(i).host);
        }
        network.connect((one, other) -> even.contains(one) == even.contains(other));
    }

    void unite() {
        network.connect((_, _) -> true);
    }

    /// Lets time pass until every container reaches every other, for at most a minute.
    void settle() {
        for (int second = 0; second < 60 && !unreachable().isEmpty(); second++) {
            pass(Duration.ofSeconds(1));
        }
        assertEquals(List.of(), unreachable());
    }

    /// Pairs of containers of which the first does not reach the second, as `FROM -> TO`.
    List<String> unreachable() {
        List<String> lost = new ArrayList<>();
        for (Agent from : all) {
            for (Agent to : all) {
                if (from != to
                        && from.container != null
                        && to.container != null
                        && !from.reaches(to)) {
                    lost.add(from.name + " -> " + to.name);
                }
            }
        }
        return lost;
    }

    private String named(String text) throws IOException {
        SortedMap<String, String> words = new TreeMap<>(Comparator.reverseOrder());
        for (Agent agent : all) {
            agent.name(words);
        }
        String named = text;
        for (Map.Entry<String, String> word : words.entrySet()) {
            named =
                    named.replaceAll(
                            "(?<![0-9a-f:.])" + Pattern.quote(word.getKey()) + "(?![0-9a-f:.])",
                            word.getValue());
        }
        return named;
    }

    @Override
    public void close() throws IOException {
        for (Agent agent : all) {
            agent.daemon.close();
        }
    }

    /// One machine with its agent.
    final class Agent {
        private final String name;
        private final MemoryHost host = network.add();
        private AgentConfig config = AgentConfig.standard();
        private Daemon daemon;
        private @Nullable IpAddress container;

        Status status() {
            return daemon.status();
        }

        List<Diagnosis> diagnoses() {
            return daemon.status().diagnoses();
        }

        Agent(String name) {
            this.name = name;
            this.daemon = newDaemon();
            all.add(this);
            daemon.start();
        }

        /// Turns this node off, and shows another node a record of an older version in its place.
        void rollBack(Capability newest, Agent observer) throws IOException {
            SavedNode saved = saved();
            powerOff();
            NodeContent content = saved.own().content();
            NodeRecord record =
                    NodeRecord.sign(
                            content.withSequence(content.sequence() + 100),
                            EnumSet.range(Capability.NAME_PUSH, newest),
                            saved.identity(),
                            saved.cluster().id());
            observer.components().gossip.learn(record);
        }

        private Daemon newDaemon() {
            Path state = directory.resolve(name);
            // Keeps the relay's files out of /run/warren, which other agents and tests would share.
            AgentConfig isolated = config.under(directory.resolve(name + ".host"));
            Path file = directory.resolve(name + ".conf");
            return new Daemon(host, isolated, file, new NodeFiles(StateDirectory.open(state)));
        }

        private void join(String token) {
            try {
                join(new JoinRequest(token, name, List.of(), false, null, null));
            } catch (IOException e) {
                throw new UncheckedIOException(name, e);
            }
        }

        @CanIgnoreReturnValue
        Membership join(JoinRequest request) throws IOException {
            return daemon.call(Routes.JOIN, request).get();
        }

        @CanIgnoreReturnValue
        Membership leave(LeaveRequest request) throws IOException {
            return daemon.call(Routes.LEAVE, request).get();
        }

        String name() {
            return name;
        }

        MemoryHost host() {
            return host;
        }

        Daemon daemon() {
            return daemon;
        }

        NodeComponents components() throws IOException {
            return daemon.running().components();
        }

        IpAddress nodeAddress() throws IOException {
            SavedNode node = saved();
            return NodeAddress.of(node.cluster().id(), node.identity().id());
        }

        /// The address of its container, after [#attach].
        IpAddress container() {
            return Objects.requireNonNull(container);
        }

        /// Attaches a container with the agent's name.
        void attach() throws IOException {
            attach(null);
        }

        /// @param wanted an address or an isolated network; null for any address
        void attach(@Nullable String wanted) throws IOException {
            String netns = "/run/netns/" + name;
            host.containers().add(netns, 1);
            container =
                    IpAddress.parse(
                            daemon.call(Routes.ATTACH, new AttachRequest(name, netns, wanted, null))
                                    .address());
        }

        /// The IPv4 addresses that a container on this machine gets for a name.
        String resolve(String wanted) {
            return resolve(NodeNetwork.GATEWAY_IPV4, wanted);
        }

        String resolve(IpAddress client, String wanted) {
            DnsQuery query = DnsQuery.parse(Dns.query(wanted, "A"), false);
            return Dns.read(
                    host.dns().answer(query, List.of(client), MemoryDns::noUpstream).join());
        }

        /// Adds names for this node's addresses, prefixes and keys.
        private void name(Map<String, String> words) throws IOException {
            NodeStatus status = daemon.status().node();
            if (status == null) {
                return;
            }
            ClusterId cluster = JoinToken.parse(daemon.call(Routes.TOKEN).token()).cluster();
            words.put(NodeAddress.nodes(cluster).toString(), "NODES");
            words.put(NodeAddress.containers(cluster).toString(), "CONTAINERS6");
            words.put(status.address(), name);
            words.put(PublicKey.ofBase64(status.publicKey()).toString(), name);
            for (String block : status.blocks()) {
                IpPrefix prefix = IpPrefix.parse(block);
                words.put(block, name + ".block");
                words.put(NodeAddress.container(cluster, prefix).toString(), name + ".block6");
                words.put(prefix.address().toString(), name + ".host");
                words.put(
                        NodeAddress.container(cluster, prefix.address()).toString(),
                        name + ".host6");
            }
            if (container != null) {
                words.put(container.toString(), name + ".container");
                words.put(
                        NodeAddress.container(cluster, container).toString(), name + ".container6");
            }
        }

        /// Whether this agent's container can send to the other agent's.
        private boolean reaches(Agent other) {
            String link = network.route(host, container, other.container);
            return link != null
                    && link.startsWith("wr")
                    && host.tunnel().agreesWith(other.host.tunnel());
        }

        /// What an agent would find on this machine's disk now.
        SavedNode saved() throws IOException {
            NodeFiles files = new NodeFiles(StateDirectory.open(directory.resolve(name)));
            return Objects.requireNonNull(files.load());
        }

        /// Restarts the agent with this content of `agent.conf`.
        void configure(String settings) throws IOException {
            config =
                    AgentConfig.load(
                            Files.writeString(directory.resolve(name + ".conf"), settings));
            restart();
        }

        Path runDirectory() {
            return config.under(directory.resolve(name + ".host")).runDirectory();
        }

        Path file(String file) {
            return directory.resolve(name).resolve(file);
        }

        /// Stops the agent, and undoes what it saved while stopping.
        void kill() throws IOException {
            byte[] records = Files.readAllBytes(file(NodeFiles.RECORDS));
            daemon.close();
            Files.write(file(NodeFiles.RECORDS), records);
        }

        void powerOff() throws IOException {
            kill();
            host.tunnel().remove();
        }

        List<PeerStatus> peers() throws IOException {
            return daemon.call(Routes.PEERS).stream().toList();
        }

        /// The state of each peer that `warren peers` lists, by name.
        Map<String, String> peerStates() throws IOException {
            return peers().stream().collect(Collectors.toMap(PeerStatus::name, PeerStatus::state));
        }

        String metrics() throws IOException {
            var out = new ByteArrayOutputStream();
            daemon.metrics().writeTo(out);
            return out.toString(StandardCharsets.UTF_8);
        }

        KeyStatus key() {
            return daemon.status().key();
        }

        void restart() throws IOException {
            daemon.close();
            daemon = newDaemon();
            daemon.start();
        }

        /// The state of the machine's kernel, with names in place of random values.
        String text() throws IOException {
            return named(rawText());
        }

        /// The same, with the actual random values.
        String rawText() {
            return host.kernel().render() + host.filter().render() + host.tunnel().render();
        }
    }

    /// The same request, for an ephemeral node.
    static JoinRequest ephemeral(JoinRequest join, long seconds) {
        return new JoinRequest(
                join.token(),
                join.name(),
                join.endpoints(),
                join.allowOverlap(),
                join.via(),
                seconds);
    }
}
