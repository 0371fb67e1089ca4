// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import warren.cluster.node.Identity;
import warren.cluster.node.Nodes;

final class WorkerChoiceTest {
    private static final Identity ONE = Nodes.identity(1);
    private static final Identity TWO = Nodes.identity(2);
    private static final Identity UNKNOWN = Nodes.identity(3);
    private static final Eviction X =
            Eviction.sign(Nodes.identity(4).id(), "x", ONE, Nodes.CLUSTER);
    private static final Eviction Y =
            Eviction.sign(Nodes.identity(5).id(), "y", TWO, Nodes.CLUSTER);
    private static final Epochs BASE = new Epochs(List.of(new Epoch(Nodes.secret(0), null)));

    private int secrets;

    private Epochs rotate(Epochs chain, Identity author, Eviction... evictions) {
        ClusterSecret before = chain.newest().clusterSecret();
        var next = new ClusterSecret(before.number() + 1, Nodes.secret(++secrets).toBytes());
        return chain.with(
                new Epoch(
                        next,
                        Rotation.sign(next, before, List.of(evictions), author, Nodes.CLUSTER)));
    }

    private static WorkerChoice choose(Epochs ours, Epochs theirs, Identity responder) {
        return WorkerChoice.of(
                forWorkers(ours),
                forWorkers(theirs),
                Set.of(ONE.key(), TWO.key()),
                responder.key());
    }

    private static Epochs forWorkers(Epochs chain) {
        return new Epochs(chain.held().stream().map(Epoch::forWorkers).toList());
    }

    @Test
    void followsAChainForwardsOnly() {
        Epochs next = rotate(BASE, UNKNOWN);
        assertEquals(WorkerChoice.ADOPT, choose(BASE, next, ONE));
        assertEquals(WorkerChoice.SAME, choose(next, next, ONE));
        assertEquals(WorkerChoice.REFUSE, choose(next, BASE, ONE));
        assertEquals(WorkerChoice.ADOPT, choose(new Epochs(List.of(next.newest())), next, ONE));
    }

    @Test
    void changesChainsOnlyWithoutLosingAnEviction() {
        assertEquals(WorkerChoice.RIVAL, choose(rotate(BASE, ONE), rotate(BASE, UNKNOWN), TWO));
        assertEquals(WorkerChoice.ADOPT, choose(rotate(BASE, ONE), rotate(BASE, TWO, Y), TWO));

        Epochs ours = rotate(BASE, ONE, X);
        Epochs theirs = rotate(BASE, TWO, Y);
        assertEquals(WorkerChoice.REFUSE, choose(ours, theirs, TWO));
        assertEquals(WorkerChoice.ADOPT, choose(ours, rotate(theirs, TWO, X), TWO));
    }

    @Test
    void anEvictionThatAnUnknownNodeHasCopiedCountsOnlyIfItsAuthorAgrees() {
        Epochs ours = rotate(BASE, ONE, X);
        Epochs copied = rotate(BASE, UNKNOWN, X, Y);
        assertEquals(WorkerChoice.REFUSE, choose(ours, copied, TWO));
        assertEquals(WorkerChoice.ADOPT, choose(ours, copied, ONE));
    }
}
