// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import warren.agent.machine.host.ProbeSocket;
import warren.cluster.node.NodeId;
import warren.cluster.probe.KeyNotice;
import warren.cluster.probe.Probe;
import warren.net.Endpoint;
import warren.paths.PathDiscovery;
import warren.paths.ReceivedProbe;

/// Answers at the relay's port: registers members that want traffic forwarded, and forwards their
/// key notices. Confined to the `paths` loop.
record RelayServer(
        RelayRegistrar registrar, PathDiscovery discovery, KeyNotices notices, ProbeSocket socket) {
    /// A member that is not listed at its source endpoint must first answer a probe there.
    void receive(Endpoint from, ReceivedProbe received) {
        NodeId id = received.sender();
        Probe probe = received.probe();
        Probe request = null;
        if (probe.seen() != null) {
            request = registrar.proven(id, from, probe.counter());
        } else if (!received.acceptRequest()) {
            return;
        } else if (registrar.isListed(id, from)) {
            request = probe;
        } else {
            long counter = discovery.nextCounter();
            if (registrar.challenge(id, from, probe, counter)) {
                socket.send(from, received.seal(new Probe(Probe.LENGTH, counter, null)));
            }
        }
        if (request != null && registrar.admit(id, from)) {
            socket.send(from, received.seal(new Probe(request.size(), request.counter(), from)));
        }
    }

    void forward(Endpoint from, KeyNotice.Header header, byte[] datagram) {
        NodeId sender = notices.withAlias(header.sender());
        NodeId recipient = notices.withAlias(header.recipient());
        Endpoint to = recipient == null ? null : registrar.endpoint(recipient);
        if (to != null && sender != null && registrar.isListed(sender, from)) {
            socket.send(to, datagram);
        }
    }
}
