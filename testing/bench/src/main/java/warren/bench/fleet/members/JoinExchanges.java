// SPDX-License-Identifier: Apache-2.0
package warren.bench.fleet.members;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import warren.cluster.gossip.Gossip;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinInitiator;
import warren.cluster.join.JoinResponder;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.KnownNode;
import warren.cluster.node.MemberState;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// The members' join exchanges. With the real node they run over TCP, on a virtual thread that
/// hands each step to the loop. Two simulated members only pass each other the result.
final class JoinExchanges {
    private static final int TIMEOUT_MILLIS =
            (int) TimeUnit.SECONDS.toMillis(JoinResponder.TIMEOUT_SECONDS);

    /// An exchange takes three round trips.
    private static final int DELAYS = 6;

    private final Fleet fleet;

    JoinExchanges(Fleet fleet) {
        this.fleet = fleet;
    }

    /// Accepts exchanges for all members, on the underlay and inside the tunnel.
    void listen(List<SimulatedMember> members) throws IOException {
        Map<IpAddress, SimulatedMember> byAddress = new HashMap<>();
        for (SimulatedMember member : members) {
            byAddress.put(member.address(), member);
            byAddress.put(FleetLayout.endpoint(member.index).address(), member);
        }
        ServerSocket server = new ServerSocket(FleetLayout.JOIN_PORT);
        Thread.ofPlatform().name("joins").start(() -> accept(server, byAddress));
    }

    private void accept(ServerSocket server, Map<IpAddress, SimulatedMember> members) {
        try {
            while (true) {
                Socket socket = server.accept();
                SimulatedMember member = members.get(IpAddress.of(socket.getLocalAddress()));
                if (member != null && fleet.loop.call(member::isRunning)) {
                    Thread.startVirtualThread(() -> respond(socket, member));
                } else {
                    socket.close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void respond(Socket socket, SimulatedMember member) {
        try (socket;
                JoinResponder responder =
                        new JoinResponder(
                                fleet.cluster,
                                fleet.loop.call(member::secrets),
                                member.identity,
                                new Membership(member.gossip()),
                                fleet.random)) {
            Function<byte[], List<JoinAction>> onBytes =
                    bytes -> {
                        List<JoinAction> steps = new ArrayList<>(responder.onBytes(bytes));
                        if (!steps.isEmpty() && steps.getLast() instanceof JoinAction.Install it) {
                            admit(member, it.newcomer(), it.tag());
                            member.reconcile();
                            responder.installed().forEachRemaining(steps::add);
                        }
                        return steps;
                    };
            exchange(socket, List.of(), onBytes, _ -> {});
        } catch (IOException _) {
            // the real node tries again
        }
    }

    /// Asks a node that has a newer secret for it, inside the tunnel.
    void fetchSecret(SimulatedMember member, NodeRecord holder, int under) {
        IpAddress to = NodeAddress.of(fleet.cluster, holder.id());
        member.secrets().stream()
                .filter(secret -> secret.tag() == under)
                .forEach(secret -> join(member, member.address(), holder, to, secret));
    }

    /// Contacts a node that seems to be dead, on the underlay.
    void recover(SimulatedMember member, NodeRecord target) {
        Endpoint to = MemberTunnel.endpoint(target);
        if (to != null) {
            IpAddress from = FleetLayout.endpoint(member.index).address();
            join(member, from, target, to.address(), member.secrets().getFirst());
        }
    }

    private void join(
            SimulatedMember member,
            IpAddress from,
            NodeRecord target,
            IpAddress to,
            ClusterSecret secret) {
        SimulatedMember other = fleet.member(target.id());
        if (other != null) {
            fleet.loop.after(
                    DELAYS * fleet.delayNanos(), () -> joinInMemory(member, other, secret));
            return;
        }
        JoinInitiator initiator =
                new JoinInitiator(
                        target.name(),
                        fleet.cluster,
                        secret,
                        member.identity,
                        member.gossip().own(),
                        fleet.random,
                        _ -> null);
        Endpoint at = Endpoint.of(to, target.content().joinPort());
        Thread.startVirtualThread(() -> initiate(member, initiator, from, at));
    }

    private void initiate(
            SimulatedMember member, JoinInitiator initiator, IpAddress from, Endpoint to) {
        try (initiator;
                Socket socket = new Socket()) {
            socket.bind(new InetSocketAddress(from.toInetAddress(), 0));
            socket.connect(
                    new InetSocketAddress(to.address().toInetAddress(), to.port()), TIMEOUT_MILLIS);
            exchange(socket, initiator.start(), initiator::onBytes, it -> welcomed(member, it));
        } catch (IOException _) {
            // gossip requests the exchange again
        }
    }

    /// Sends and receives until the exchange ends. Both functions run on the loop.
    private void exchange(
            Socket socket,
            List<JoinAction> first,
            Function<byte[], List<JoinAction>> onBytes,
            Consumer<JoinAction.Joined> onJoined)
            throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        byte[] chunk = new byte[16 << 10];
        List<JoinAction> steps = first;
        while (true) {
            for (JoinAction step : steps) {
                switch (step) {
                    case JoinAction.Send(byte[] bytes) -> socket.getOutputStream().write(bytes);
                    case JoinAction.Install _ -> {
                        // done on the loop
                    }
                    case JoinAction.Joined joined -> {
                        fleet.loop.post(() -> onJoined.accept(joined));
                        return;
                    }
                    case JoinAction.Done _, JoinAction.Failed _ -> {
                        return;
                    }
                }
            }
            int length = socket.getInputStream().read(chunk);
            if (length < 0) {
                return;
            }
            steps = fleet.loop.call(() -> onBytes.apply(Arrays.copyOf(chunk, length)));
        }
    }

    private void joinInMemory(SimulatedMember member, SimulatedMember at, ClusterSecret secret) {
        if (!member.isRunning() || !at.isRunning()) {
            return;
        }
        admit(at, new KnownNode(member.gossip().own(), MemberState.ALIVE, 1), secret.tag());
        Membership answer = new Membership(at.gossip());
        JoinAction.News news = new JoinAction.News(answer.epochs(), answer.evictions());
        welcomed(
                member,
                new JoinAction.Joined(
                        answer.descriptor(), at.gossip().own(), answer.known(), news));
    }

    private void admit(SimulatedMember member, KnownNode joiner, int tag) {
        member.gossip().admit(joiner, tag, fleet.loop.now());
        member.reschedule();
    }

    private void welcomed(SimulatedMember member, JoinAction.Joined joined) {
        member.gossip().welcomed(joined, fleet.loop.now());
        member.reschedule();
    }

    private final class Membership implements JoinResponder.Cluster {
        private final Gossip gossip;

        Membership(Gossip gossip) {
            this.gossip = gossip;
        }

        @Override
        public ClusterDescriptor descriptor() {
            int epoch = epochs().getFirst().number();
            return new ClusterDescriptor(fleet.cluster, "fleet", FleetLayout.NETWORK, epoch);
        }

        @Override
        public boolean isEvicted(NodeId id) {
            return gossip.isEvicted(id);
        }

        @Override
        public boolean isMember(NodeRecord record) {
            return gossip.isMember(record);
        }

        @Override
        public List<Epoch> epochs() {
            return gossip.epochs();
        }

        @Override
        public List<Eviction> evictions() {
            return gossip.evictions();
        }

        @Override
        public List<KnownNode> known() {
            return gossip.known();
        }
    }
}
