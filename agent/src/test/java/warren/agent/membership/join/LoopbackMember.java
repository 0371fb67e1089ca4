// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.function.Function;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.TestNodes;
import warren.agent.machine.host.Host;
import warren.agent.membership.member.GossipLoop;
import warren.agent.membership.member.MemberListener;
import warren.cluster.node.HostPort;

/// A member that answers joins over real TCP on the loopback. Its gossip socket never binds.
record LoopbackMember(GossipLoop gossip, Closeable listener, HostPort seed) implements Closeable {
    /// @param server builds the member's join server
    static LoopbackMember start(
            Host host,
            SavedNode member,
            Path directory,
            MemberListener events,
            Function<GossipLoop, JoinServer> server)
            throws IOException {
        NodeFiles files = new NodeFiles(StateDirectory.open(directory));
        TestNodes.save(files, member);
        GossipLoop gossip = new GossipLoop(host, member, files, 51821, events);
        gossip.start();
        int port = freePort();
        return new LoopbackMember(
                gossip, host.listen(port, server.apply(gossip)), new HostPort("127.0.0.1", port));
    }

    static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0)) {
            return probe.getLocalPort();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        gossip.stop();
    }

    static SecretFileExpiry secretFile(
            Host host, SavedNode node, Path directory, GossipLoop gossip) {
        try {
            return new SecretFileExpiry(host, node, StateDirectory.open(directory), gossip);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
