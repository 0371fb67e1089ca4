// SPDX-License-Identifier: Apache-2.0
package warren.paths;

import warren.cluster.node.NodeId;
import warren.cluster.probe.Probe;

/// A probe or a reply that a peer has sealed.
public final class ReceivedProbe {
    private final Peer peer;
    private final ProbeSession session;
    private final Probe probe;

    ReceivedProbe(Peer peer, ProbeSession session, Probe probe) {
        this.peer = peer;
        this.session = session;
        this.probe = probe;
    }

    public NodeId sender() {
        return peer.id();
    }

    public Probe probe() {
        return probe;
    }

    /// Records a request, and returns false if it is a replay.
    public boolean acceptRequest() {
        return session.isNew(probe);
    }

    /// Returns the datagram for a probe or reply to the sender.
    public byte[] seal(Probe toSender) {
        return toSender.seal(session.key());
    }

    Peer peer() {
        return peer;
    }

    ProbeSession session() {
        return session;
    }
}
