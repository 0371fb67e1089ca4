// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import warren.cluster.join.JoinMessage;
import warren.cluster.join.JoinPipe;
import warren.cluster.join.JoinAction;
import warren.cluster.join.JoinToken;
import warren.cluster.node.Claim;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireWriter;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Prints one line per sample: format, bytes in Base64 and decoded content, separated by tabs.
final class ClusterSamples {
    private static final long SECOND = MemoryCluster.SECOND;
    private static final Identity SENDER = WireDecoder.SENDER;

    static void main() {
        printAll(_ -> {});
    }

    /// @param feature makes a node use features that not every release has
    static void printAll(Consumer<MemoryNode> feature) {
        NodeContent content =
                Nodes.content(
                                "alpha",
                                7,
                                Nodes.claim("10.100.1.0/26", 300),
                                new Claim(IpPrefix.parse("10.100.9.9/32"), 301, true))
                        .withEndpoints(
                                Stream.of("192.0.2.7", "2001:db8::7", "alpha.example")
                                        .map(host -> new HostPort(host, 51820))
                                        .toList())
                        .withEpochs(List.of(4, -3))
                        .withTrusted(List.of(IpPrefix.parse("192.0.2.0/24")))
                        .withRelays(List.of(WireDecoder.RECEIVER.id()));
        print("record", NodeRecord.sign(content, SENDER, Nodes.CLUSTER).toBytes());
        print("record", NodeRecord.sign(content.farewell(), SENDER, Nodes.CLUSTER).toBytes());
        print(
                "page",
                NamePage.sign(
                                1,
                                9,
                                List.of(new NamedAddress("web", IpAddress.parse("10.100.1.2"))),
                                SENDER,
                                Nodes.CLUSTER)
                        .toBytes());
        WireWriter epoch = new WireWriter();
        new WireDecoder.RotatedCluster().epochs().getFirst().write(epoch);
        print("rotation", epoch.toBytes());
        print(
                "token",
                new JoinToken(Nodes.CLUSTER, WireDecoder.SECRET, content.endpoints())
                        .encode()
                        .getBytes(US_ASCII));
        ProbeKey key = WireDecoder.probeKey(1, 2);
        print("probe", new Probe(100, 11, null).seal(key));
        for (String seen : List.of("192.0.2.7", "2001:db8::7")) {
            print("probe", new Probe(100, 11, Endpoint.of(IpAddress.parse(seen), 4242)).seal(key));
        }
        join();
        gossip(feature);
    }

    private static void join() {
        WireWriter request = new WireWriter();
        WireWriter reply = new WireWriter();
        JoinPipe.run(
                WireDecoder.initiator(),
                WireDecoder.responder(),
                _ -> {},
                JoinPipe.Middle.of(copyTo(request), copyTo(reply)));
        print("join-request", request.toBytes());
        print("join-reply", reply.toBytes());
        byte[] wrongSecret = request.toBytes();
        wrongSecret[10]++;
        print(
                "join-reply",
                ((JoinAction.Send) WireDecoder.responder().onBytes(wrongSecret).getFirst()).bytes());
        for (JoinMessage.Denial denial : JoinMessage.Denial.values()) {
            print("denial", JoinMessage.denied(denial, 12));
        }
    }

    private static UnaryOperator<byte[]> copyTo(WireWriter copy) {
        return bytes -> {
            copy.put(bytes);
            return bytes;
        };
    }

    /// Takes the first non-empty body of each type from a simulated cluster that splits and heals.
    private static void gossip(Consumer<MemoryNode> feature) {
        Map<Integer, byte[]> bodies = new TreeMap<>();
        MemoryCluster cluster = new MemoryCluster(1);
        cluster.says(
                (_, datagram) -> {
                    byte[] body =
                            Arrays.copyOfRange(
                                    datagram,
                                    GossipLayout.HEADER_LENGTH,
                                    datagram.length - GossipLayout.MAC_LENGTH);
                    bodies.merge(
                            (int) datagram[1],
                            body,
                            (first, next) -> first.length > 0 ? first : next);
                    return true;
                });
        cluster.form(4);
        cluster.run(5 * SECOND);
        MemoryNode node = cluster.nodes().getFirst();
        cluster.connect((from, to) -> from != node && to != node);
        node.name(List.of("web", "db"));
        node.claim(Nodes.claim("10.100.0.0/26", 1));
        feature.accept(node);
        cluster.run(12 * SECOND);
        cluster.connect((_, _) -> true);
        cluster.loss(0.3);
        cluster.boot().join(node);
        cluster.run(120 * SECOND);
        node.name(List.of("cache"));
        cluster.run(30 * SECOND);
        bodies.forEach((type, body) -> datagram(type, body));

        MemberEntry entry = WireDecoder.entry(SENDER);
        entry.names =
                List.of(
                        NamePage.sign(
                                0,
                                2,
                                List.of(new NamedAddress("db", IpAddress.parse("10.100.1.3"))),
                                SENDER,
                                Nodes.CLUSTER));
        WireWriter updates =
                new WireWriter()
                        .put(GossipUpdate.node(entry))
                        .put(GossipUpdate.rollCall(new GossipUpdate.RollCall(entry.id, 8)))
                        .put(GossipUpdate.offer(entry))
                        .put(GossipUpdate.page(entry.names.getFirst()));
        for (MemberState state : MemberState.values()) {
            updates.put(
                    GossipUpdate.state(
                            new GossipUpdate.State(
                                    entry.id, state, 300, 2, WireDecoder.RECEIVER.id())));
        }
        datagram(GossipLayout.GOSSIP, updates.toBytes());
    }

    static void datagram(int type, byte[] body) {
        print(
                "datagram",
                new GossipSeal(SENDER, List.of(WireDecoder.SECRET))
                        .seal(
                                WireDecoder.entry(WireDecoder.RECEIVER),
                                WireDecoder.entry(SENDER),
                                type,
                                42,
                                new WireWriter().put(body)));
    }

    private static void print(String format, byte[] bytes) {
        IO.println(
                format
                        + "\t"
                        + Base64.getEncoder().encodeToString(bytes)
                        + "\t"
                        + WireDecoder.decode(format, bytes));
    }
}
