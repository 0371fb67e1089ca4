// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import java.net.InetAddress;
import warren.agent.machine.host.Host;
import warren.agent.membership.invitation.InvitationDialer;
import warren.agent.membership.peer.PathLoop;
import warren.agent.node.setup.RepeatedJoin;
import warren.agent.reconcile.Reconciler;
import warren.cluster.node.HostPort;
import warren.cluster.node.NodeRecord;
import warren.net.IpAddress;

/// Tells path discovery where a dialed worker is, since a cloud VM may not know its public address.
/// Thread-safe; blocks.
record DialedWorkers(Host host, PathLoop paths, Reconciler reconciler, RepeatedJoin seeds)
        implements InvitationDialer.Workers {
    @Override
    public boolean reach(NodeRecord worker, HostPort at) throws IOException {
        InetAddress[] all = InetAddress.getAllByName(at.host());
        // This host may have no route to some of them, and the dial is repeated.
        IpAddress address = IpAddress.of(all[host.random().nextInt(all.length)]);
        if (paths.joinedAt(worker.id(), address)) {
            reconciler.passNow();
        }
        reconciler.awaitTunnel(worker);
        boolean isConnected = paths.contact(worker.id()).isConnected(host.instant());
        if (isConnected && !at.isLiteral()) {
            seeds.remember(at);
        }
        return isConnected;
    }
}
