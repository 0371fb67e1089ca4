// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.host.Host;
import warren.agent.machine.host.JoinConnection;
import warren.agent.machine.host.JoinRelay;
import warren.agent.membership.member.GossipLoop;
import warren.cluster.join.ForwardedJoin;
import warren.cluster.node.Member;
import warren.cluster.node.NodeId;

/// Connects a worker to the admin that should answer a join. Thread-safe; blocks.
record AdminDialer(Host host, GossipLoop gossip) implements JoinRelay.Admins {
    @Override
    public JoinConnection dial(@Nullable NodeId wanted) throws IOException {
        List<Member> admins =
                (wanted == null ? gossip.view().alive() : gossip.view().listed())
                        .stream()
                                .filter(
                                        it ->
                                                !it.record().isWorker()
                                                        && (wanted == null
                                                                || it.id().equals(wanted)))
                                .toList();
        if (admins.isEmpty()) {
            throw new IOException("this worker reaches no admin that could answer");
        }
        Member admin = admins.get(host.random().nextInt(admins.size()));
        JoinConnection connection =
                host.dial(admin.address().toInetAddress(), admin.record().content().joinPort());
        try {
            connection.write(ForwardedJoin.preface(admin.id()));
        } catch (IOException e) {
            connection.close();
            throw e;
        }
        return connection;
    }
}
