// SPDX-License-Identifier: Apache-2.0
package warren.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import warren.cluster.node.ClusterDescriptor;
import warren.cluster.node.Identity;
import warren.cluster.node.KnownNode;
import warren.cluster.node.NodeId;
import warren.cluster.node.NodeRecord;
import warren.cluster.node.Nodes;
import warren.cluster.node.OverlayNetwork;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Eviction;

/// A malicious admin answers another admin with the welcome of a worker.
final class WorkerWelcomeTest implements JoinResponder.Cluster {
    private static final ClusterSecret SECRET = Nodes.secret(1);
    private static final Identity RESPONDER = Nodes.identity(1);

    private Epoch epoch = new Epoch(SECRET, null);

    @Test
    void anAdminRefusesWorkerSecrets() {
        Identity admin = Nodes.identity(2);
        Random random = new Random(1);
        NodeRecord record = Nodes.record(admin, "b", 1);
        List<JoinAction> steps =
                JoinPipe.run(
                        new JoinInitiator(
                                "a", Nodes.CLUSTER, SECRET, admin, record, random, _ -> null),
                        new JoinResponder(Nodes.CLUSTER, List.of(SECRET), RESPONDER, this, random),
                        _ -> epoch = epoch.forWorkers());

        assertEquals(
                JoinFailure.BAD_PROOF,
                assertInstanceOf(JoinAction.Failed.class, steps.getLast()).reason());
    }

    @Override
    public ClusterDescriptor descriptor() {
        return new ClusterDescriptor(Nodes.CLUSTER, "test", OverlayNetwork.DEFAULT, 1);
    }

    @Override
    public boolean isEvicted(NodeId id) {
        return false;
    }

    @Override
    public boolean isMember(NodeRecord record) {
        return true;
    }

    @Override
    public List<Epoch> epochs() {
        return List.of(epoch);
    }

    @Override
    public List<Eviction> evictions() {
        return List.of();
    }

    @Override
    public List<KnownNode> known() {
        return List.of(KnownNode.unheard(Nodes.record(RESPONDER, "a", 1)));
    }
}
