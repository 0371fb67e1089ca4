// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpPrefix;
import warren.net.PresharedKey;
import warren.net.PublicKey;
import warren.paths.NewSession;

/// The desired state of one peer. Immutable, except for the preshared key, which its owner wipes.
///
/// @param allowedIps all its source and destination addresses, sorted
/// @param endpoint null to keep the one that the tunnel has
/// @param newSession when a change of the endpoint starts a new session
/// @param hadSession whether the peer may still use a session that the tunnel has lost. It would
///     notice only after 15 s, so a handshake must start as soon as the peer is added
/// @param persistentKeepalive seconds; 0 for off
public record DesiredPeer(
        NodeId id,
        PublicKey publicKey,
        PresharedKey presharedKey,
        List<IpPrefix> allowedIps,
        @Nullable Endpoint endpoint,
        NewSession newSession,
        boolean hadSession,
        int persistentKeepalive) {
    public DesiredPeer {
        allowedIps = List.copyOf(new TreeSet<>(allowedIps));
    }
}
