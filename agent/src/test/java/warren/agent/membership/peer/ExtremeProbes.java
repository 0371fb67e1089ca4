// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.util.List;
import java.util.Objects;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.MemoryHost;
import warren.agent.machine.host.ProbeSocket;
import warren.agent.node.MessageKinds;
import warren.cluster.node.ExtremeValues;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeAddress;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.cluster.probe.KeyNotice;
import warren.cluster.probe.Probe;
import warren.cluster.probe.ProbeKey;
import warren.net.Endpoint;
import warren.net.IpAddress;
import warren.net.PublicKey;
import warren.paths.DisguisedProbe;
import warren.paths.ProbeLengths;
import warren.tunnel.relay.RelayOptions;

/// A malicious member's datagrams to one victim outside the tunnel, on a host in memory.
public final class ExtremeProbes {
    private enum Kind {
        REQUEST,
        DISGUISED_REQUEST,
        REPLY,
        REGISTRATION,
        RELAY_REPLY,
        KEY_NOTICE,
        FORWARDED_KEY_NOTICE
    }

    private static final List<Integer> LENGTHS =
            List.of(
                    Probe.LENGTH,
                    ProbeLengths.ALERT,
                    ProbeLengths.RECEIVING,
                    ProbeLengths.HANDSHAKE,
                    ProbeLengths.VXLAN,
                    ProbeLengths.DATA,
                    1472);

    private final SavedNode node;
    private final NodeRecord victim;
    private final Endpoint tunnel;
    private final Endpoint relay;
    private final ProbeKey key;
    private final ProbeSocket socket;
    private final ExtremeValues values;
    private final MessageKinds kinds;

    /// Crosses the highest signed value. It must rise to pass the replay window.
    private long counter = Long.MAX_VALUE - 20;

    /// @param host its agent must be stopped
    public ExtremeProbes(
            MemoryHost host,
            SavedNode node,
            NodeRecord victim,
            ExtremeValues values,
            MessageKinds kinds) {
        this.node = node;
        this.victim = victim;
        this.values = values;
        this.kinds = kinds;
        HostPort at = victim.content().endpoints().getFirst();
        tunnel = Endpoint.of(at.address(), at.port());
        relay = Endpoint.of(at.address(), RelayOptions.PORT);
        key =
                Objects.requireNonNull(
                        ProbeKey.derive(
                                node.tunnelKey(),
                                node.own().content().wireguardKey(),
                                victim.content().wireguardKey()));
        socket = host.openProbes(this::receive);
        kinds.expect(Kind.class);
    }

    public void sendProbes() {
        for (Endpoint to : List.of(tunnel, relay)) {
            socket.send(to, new Probe(values.pick(LENGTHS), counter++, null).seal(key));
            socket.send(to, reply(values.number()).seal(key));
        }
        int length = values.pick(ProbeLengths.HANDSHAKE, ProbeLengths.DATA);
        socket.send(tunnel, DisguisedProbe.seal(new Probe(length, counter++, null), key));
        socket.send(tunnel, DisguisedProbe.seal(reply(values.number()), key));
        socket.send(relay, notice(true, node.own(), node.own()));
    }

    /// Announces a next key that has small order or belongs to the victim.
    public void sendKeyNotice(boolean request, NodeContent content) {
        PublicKey next = values.pick(victim.content().wireguardKey(), new PublicKey(new byte[32]));
        NodeRecord record =
                NodeRecord.signWithOptionalFields(
                        content, next, null, null, node.identity(), node.cluster().id());
        socket.send(tunnel, notice(request, record, victim));
    }

    private byte[] notice(boolean request, NodeRecord record, NodeRecord to) {
        return new KeyNotice(request, values.number(), record)
                .seal(to.identity(), KeyNotice.pairKey(node.identity(), to), values.random());
    }

    private Probe reply(long to) {
        IpAddress seen =
                values.pick(
                        tunnel.address(),
                        IpAddress.v4(values.integer()),
                        IpAddress.parse("ff02::1"),
                        NodeAddress.of(node.cluster().id(), victim.id()));
        return new Probe(
                values.pick(0, 0xffff, values.pick(LENGTHS)),
                to,
                Endpoint.of(seen, values.pick(1, RelayOptions.PORT, 65535)));
    }

    private void receive(Endpoint from, byte[] datagram) {
        boolean atRelay = from.equals(relay);
        if (KeyNotice.Header.of(datagram) != null) {
            kinds.handled(atRelay ? Kind.FORWARDED_KEY_NOTICE : Kind.KEY_NOTICE);
            return;
        }
        byte[] disguised = DisguisedProbe.head(datagram);
        Probe probe = disguised == null ? Probe.open(datagram, key) : Probe.read(disguised, key);
        if (probe == null) {
            return; // from another node
        }
        if (probe.seen() == null) {
            socket.send(from, reply(probe.counter()).seal(key));
            kinds.handled(atRelay ? Kind.REGISTRATION : Kind.REPLY);
        } else if (atRelay) {
            kinds.handled(Kind.RELAY_REPLY);
        } else {
            kinds.handled(disguised == null ? Kind.REQUEST : Kind.DISGUISED_REQUEST);
        }
    }
}
