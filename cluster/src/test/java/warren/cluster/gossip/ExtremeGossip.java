// SPDX-License-Identifier: Apache-2.0
package warren.cluster.gossip;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import warren.cluster.network.NetworkCodec;
import warren.cluster.network.NetworkEntry;
import warren.cluster.node.Claim;
import warren.cluster.node.ClusterId;
import warren.cluster.node.ExtremeValues;
import warren.cluster.node.HostPort;
import warren.cluster.node.Identity;
import warren.cluster.node.MemberState;
import warren.cluster.node.NamePage;
import warren.cluster.node.NamedAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.WireWriter;
import warren.cluster.secret.EpochSecret;
import warren.net.IpAddress;

/// A malicious member's datagrams. They are well-formed and authentic, but have extreme values.
public final class ExtremeGossip {
    /// The names of the networks that [#next] defines and removes.
    public static final List<String> NETWORKS = List.of("front", "back", "spare");

    /// Without [GossipDatagram.Malformed].
    static final int TYPES = GossipDatagram.class.getPermittedSubclasses().length - 1;

    private final ClusterId cluster;
    private final Identity identity;
    private final Identity invented;
    private final GossipSeal seal;
    private final NodeRecord own;
    private final Random random;
    private final ExtremeValues values;
    private List<NodeRecord> members = List.of();
    private Instant now = Instant.EPOCH;
    private int sent;
    private int signed;

    public ExtremeGossip(
            ClusterId cluster,
            Identity identity,
            List<? extends EpochSecret> secrets,
            NodeRecord own,
            Random random) {
        this.cluster = cluster;
        this.identity = identity;
        this.invented = Identity.generate(random);
        this.seal = new GossipSeal(identity, secrets);
        this.own = own;
        this.random = random;
        this.values = new ExtremeValues(random);
    }

    /// A datagram whose header names a secret that does not exist.
    public byte[] unknownSecret(NodeRecord to) {
        NodeContent content = own.content().withEpochs(List.of(random.nextInt()));
        return seal(
                to,
                NodeRecord.sign(content, identity, cluster),
                GossipLayout.GOSSIP,
                new WireWriter());
    }

    public byte[] networks(NodeRecord to, List<? extends NetworkEntry> entries) {
        WireWriter body = new WireWriter();
        entries.forEach(entry -> body.put(NetworkCodec.encode(entry)));
        return seal(to, own, GossipLayout.NETWORK_ENTRIES, body);
    }

    /// A datagram of each type in turn.
    ///
    /// @param honest the current records of the other members
    public byte[] next(NodeRecord to, List<NodeRecord> honest, Instant time) {
        members = honest;
        now = time;
        int type = GossipLayout.PING + sent++ % TYPES;
        WireWriter body = new WireWriter();
        switch (type) {
            case GossipLayout.PING_REQUEST -> body.put(anyId()).put(update());
            case GossipLayout.SYNC_ROOT -> body.u64(values.number()).u64(values.number());
            case GossipLayout.SYNC_BUCKETS, GossipLayout.NAME_BUCKETS ->
                    body.put(digest(GossipLayout.BUCKETS));
            case GossipLayout.SYNC_ENTRIES -> GossipDatagram.write(body, bucket());
            case GossipLayout.SYNC_WANT -> body.put(anyId()).put(anyId());
            case GossipLayout.NAME_OFFERS -> body.put(offer());
            case GossipLayout.NAME_WANT -> body.put(anyId()).u8(values.pick(0, 31, 255));
            case GossipLayout.NETWORK_DIGEST ->
                    body.u8(values.pick(0, 1)).put(digest(GossipLayout.NETWORK_BUCKETS));
            case GossipLayout.NETWORK_ENTRIES -> body.put(NetworkCodec.encode(network()));
            case GossipLayout.PING, GossipLayout.ACK, GossipLayout.GOSSIP, GossipLayout.NAME_PUSH ->
                    body.put(update());
            default -> throw new AssertionError("datagram type " + type + " is not covered");
        }
        return seal(to, own, type, body);
    }

    private byte[] seal(NodeRecord to, NodeRecord from, int type, WireWriter body) {
        return seal.seal(
                new MemberEntry(to, MemberState.ALIVE, 1, 0),
                new MemberEntry(from, MemberState.ALIVE, incarnation(), 0),
                type,
                (int) values.number(),
                body);
    }

    private byte[] update() {
        NodeRecord about = values.pick(members);
        return switch (random.nextInt(6)) {
            case 0 ->
                    GossipUpdate.state(
                            new GossipUpdate.State(
                                    about.id(),
                                    state(),
                                    values.pick(about.sequence(), values.positive()),
                                    incarnation(),
                                    anyId()));
            case 1 -> GossipUpdate.node(about, state(), incarnation());
            case 2 ->
                    GossipUpdate.node(
                            record(about, values.pick(identity, invented)), state(), incarnation());
            case 3 ->
                    GossipUpdate.rollCall(
                            new GossipUpdate.RollCall(anyId(), (int) values.number()));
            case 4 -> offer();
            default -> GossipUpdate.page(page(about));
        };
    }

    /// A record that may copy parts of the victim's.
    public NodeRecord record(NodeRecord victim, Identity signer) {
        List<Claim> claims = new ArrayList<>(List.of(Nodes.claim("10.100.77.0/26", lamport())));
        victim.content().claims().forEach(it -> claims.add(new Claim(it.prefix(), lamport())));
        NodeContent content =
                new NodeContent(
                        random.nextInt(20) == 0 ? Long.MAX_VALUE : own.sequence() + ++signed,
                        values.number(),
                        values.pick(victim.name(), "x".repeat(NodeContent.MAX_NAME_LENGTH)),
                        values.pick(own, victim).content().wireguardKey(),
                        values.pick(
                                victim.content().endpoints(),
                                List.of(HostPort.parse("192.0.2.255:65535", 1))),
                        values.pick(1, 65535),
                        claims,
                        values.pick(own.content().epochs(), List.of(0, -1, Integer.MAX_VALUE, 1)));
        return NodeRecord.sign(
                content.withRelays(List.of(values.pick(victim.id(), identity.id(), invented.id()))),
                signer,
                cluster);
    }

    private NamePage page(NodeRecord victim) {
        var name =
                new NamedAddress(
                        victim.name(),
                        IpAddress.parse(values.pick("10.100.77.1", "255.255.255.255")));
        return NamePage.sign(
                values.pick(0, NamePage.MAX_PAGES - 1),
                values.positive(),
                List.of(name),
                identity,
                cluster);
    }

    private byte[] offer() {
        WireWriter body =
                new WireWriter().put(anyId()).u8(values.pick(0, 31, 255)).varint(values.positive());
        return new WireWriter().field(GossipLayout.UPDATE_OFFER, body.toBytes()).toBytes();
    }

    private GossipDatagram.Bucket bucket() {
        NodeRecord about = values.pick(members);
        var entry =
                new GossipDatagram.Entry(
                        about.id(),
                        values.pick(about.sequence(), values.number()),
                        (int) values.number(),
                        state(),
                        incarnation());
        return new GossipDatagram.Bucket(random.nextInt(GossipLayout.BUCKETS), List.of(entry));
    }

    private NetworkEntry network() {
        long version =
                values.pick(values.number(), Long.MAX_VALUE, now.toEpochMilli() + (1000L << 32));
        return switch (random.nextInt(4)) {
            case 3 ->
                    new NetworkEntry.Rule(
                            values.pick(NETWORKS),
                            values.pick("*", "db", "."),
                            version,
                            values.pick("none", ",", "a:99999", "\"; flush ruleset"));
            case 0 ->
                    new NetworkEntry.Definition(
                            values.pick(NETWORKS),
                            version,
                            values.pick(1, NetworkEntry.SUBNETS),
                            random.nextBoolean());
            case 1 -> new NetworkEntry.Tombstone(values.pick(NETWORKS), version);
            default -> new NetworkEntry.Reservation(anyId(), version, -1);
        };
    }

    private WireWriter digest(int buckets) {
        return GossipDatagram.digest(
                Stream.generate(values::number).limit(buckets).mapToInt(Long::intValue).toArray());
    }

    private NodeId anyId() {
        return values.pick(values.pick(members).id(), values.pick(identity.id(), invented.id()));
    }

    private MemberState state() {
        return values.pick(MemberState.values());
    }

    private int incarnation() {
        return values.pick(
                0,
                1,
                GossipLayout.HIGH_INCARNATION,
                GossipLayout.MAX_INCARNATION - 1,
                GossipLayout.MAX_INCARNATION);
    }

    private long lamport() {
        return values.pick(
                1L, now.getEpochSecond() + (1L << 32), Claim.MAX_LAMPORT - 1, Claim.MAX_LAMPORT);
    }
}
