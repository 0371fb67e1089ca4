// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import java.util.List;
import java.util.Map;
import warren.cluster.node.BoundedMap;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Sends the probes and echo requests with which paths are found and checked, and passes each reply
/// to the handler of its request. A lost request is eventually forgotten.
final class PathRequests {
    private static final int MAX_PENDING = 10_000;

    interface ProbeHandler {
        /// Returns whether the reply has changed a path, so that [PathFinder#run] is due.
        boolean onReply(Probe reply, PathTime now);
    }

    /// Sends a probe of this length, whose reply only the handler gets.
    interface Sender {
        void probe(Peer peer, Endpoint to, int length, ProbeHandler handler);
    }

    interface EchoHandler {
        /// Returns whether the reply has changed a path, so that [PathFinder#run] is due.
        ///
        /// @param addresses see [EchoOutbox.Receiver]
        boolean onReply(List<IpAddress> addresses, PathTime now);
    }

    private record PendingProbe(Peer peer, ProbeHandler handler) {}

    private final PathFinder.Outbox probes;
    private final EchoOutbox echoes;
    private final Map<Long, PendingProbe> pendingProbes = BoundedMap.byAge(MAX_PENDING);
    private final Map<Long, EchoHandler> pendingEchoes = BoundedMap.byAge(MAX_PENDING);

    PathRequests(PathFinder.Outbox probes, EchoOutbox echoes) {
        this.probes = probes;
        this.echoes = echoes;
    }

    /// @param length of the UDP payload
    void probe(Peer peer, Endpoint to, int length, ProbeHandler handler) {
        probe(peer, to, ProbeOutbox.HOPS, length, handler);
    }

    /// @param hops the probe's TTL
    void probe(Peer peer, Endpoint to, int hops, int length, ProbeHandler handler) {
        long counter = probes.send(peer, to, hops, length);
        if (counter >= 0) {
            pendingProbes.put(counter, new PendingProbe(peer, handler));
        }
    }

    /// Probes the endpoint that the tunnel uses. Does nothing on a relayed path, because a relay
    /// forwards no probes.
    void probeCurrent(Peer peer, int length, ProbeHandler handler) {
        Endpoint at = peer.path().current();
        if (at != null && !peer.path().isRelayed()) {
            probe(peer, at, length, handler);
        }
    }

    /// See [EchoOutbox#echo].
    void echo(Peer peer, int size, boolean toAgent, EchoHandler handler) {
        ProbeSession session = peer.session();
        if (session != null) {
            session.discount(size);
        }
        pendingEchoes.put(echoes.echo(peer.id(), size, toAgent), handler);
    }

    /// See [EchoOutbox#ping].
    void ping(IpAddress to, int size, EchoHandler handler) {
        pendingEchoes.put(echoes.ping(to, size), handler);
    }

    /// Handles the reply to any probe, and returns the handler's result.
    boolean probeAnswered(Peer peer, Probe reply, PathTime now) {
        PendingProbe request = pendingProbes.get(reply.counter());
        if (request == null || !request.peer.equals(peer)) {
            return false;
        }
        pendingProbes.remove(reply.counter());
        return request.handler.onReply(reply, now);
    }

    /// Handles the reply to any echo request, and returns the handler's result.
    boolean echoed(long number, List<IpAddress> addresses, PathTime now) {
        EchoHandler handler = pendingEchoes.remove(number);
        return handler != null && handler.onReply(addresses, now);
    }
}
