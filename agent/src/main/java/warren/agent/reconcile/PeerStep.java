// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.io.IOException;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.membership.key.KeyRotation;
import warren.agent.membership.map.LiveMap;
import warren.agent.membership.map.NetworkMap;
import warren.agent.membership.map.Presence;
import warren.agent.membership.peer.PathLoop;
import warren.agent.naming.access.AccessControl;
import warren.cluster.node.NodeId;
import warren.net.InterfaceState;
import warren.paths.Contact;

/// Updates the tunnel's key and peers, with the paths that path discovery selects from the
/// tunnel's current counters. Confined to the reconcile loop.
public record PeerStep(
        Host host,
        LiveMap map,
        PathLoop paths,
        KeyRotation keyRotation,
        ContainerStep containers,
        AccessControl access,
        TunnelStep tunnel) {
    /// @param planned the map for which the ruleset is loaded
    void update(NetworkMap planned, HostNetwork underlay) throws IOException {
        paths.setMembers(map.withMembersOf(planned), underlay);
        keyRotation.advance(this::contactForRotation, tunnel::useKey);
        NetworkMap applied = apply(planned);
        paths.applied(applied, map.get().own()); // a rotation may just have changed the record
    }

    /// A rotation waits for the peers that sent packets lately, but not for an ephemeral peer whose
    /// tunnel has failed its check since.
    private Contact contactForRotation(NodeId id) {
        return map.get().presence(id) == Presence.GONE ? Contact.NONE : paths.contact(id);
    }

    /// Repeats the handshakes of a key switch that are due. That cannot wait for a pass, so it
    /// keeps the members for which the ruleset is loaded.
    void repeatHandshakes(long nowNanos) throws IOException {
        if (tunnel.handshakeDueNanos(nowNanos + 1) - nowNanos <= 0) {
            NetworkMap _ = apply(access.loadedMap());
        }
    }

    private NetworkMap apply(NetworkMap planned) throws IOException {
        InterfaceState state = host.tunnel().state();
        try {
            paths.observe(state);
            map.setPaths(paths.snapshot());
            NetworkMap next = map.withMembersOf(planned);
            containers.resize(next.mtu());
            access.setRouted(null); // a failure leaves the tunnel's peers unknown
            boolean changed =
                    tunnel.apply(next, paths::contact, state, host.instant(), host.nanoTime());
            access.setRouted(next);
            if (changed) {
                observe(); // so that new peers are probed at once
            }
            return next;
        } finally {
            state.destroy();
        }
    }

    /// Hands the tunnel's counters to path discovery.
    void observe() throws IOException {
        InterfaceState state = host.tunnel().state();
        paths.observe(state);
        state.destroy();
    }
}
