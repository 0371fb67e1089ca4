// SPDX-License-Identifier: Apache-2.0
package warren.agent.node;

import java.io.IOException;
import warren.agent.base.problem.ProblemCode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.SavedNode;
import warren.agent.machine.host.Host;
import warren.agent.membership.key.KeyRotation;
import warren.cluster.node.Instance;
import warren.cluster.node.NodeContent;
import warren.cluster.node.NodeRecord;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.net.PublicKey;
import warren.wireguard.X25519;

/// The record with which a saved node starts. A new record is used only once it is saved, so that
/// no sequence number is signed twice. Until then the node runs with its previous record.
///
/// @param instance the instance ID of this start, which clone detection needs in the record
record Restart(SavedNode node, long instance) {
    /// @throws ProblemException if nothing can be saved and the previous record is unusable
    static Restart prepare(Host host, NodeFiles files, SavedNode saved, int joinPort)
            throws IOException {
        NodeContent previous = saved.own().content();
        long instance = Instance.draw(host.instant().getEpochSecond(), host.random());
        PublicKey key = new X25519().publicKey(saved.tunnelKey());
        NodeRecord next =
                NodeRecord.signWithOptionalFields(
                        previous.restarted(instance, key, joinPort),
                        null,
                        saved.own().entryPoint(),
                        saved.settings().forgetAfter(),
                        saved.identity(),
                        saved.cluster().id());
        boolean clockBehind = ClockWatch.isBehind(host, Instance.startedAt(previous.instance()));
        try {
            if (clockBehind) { // first, because the new record erases the evidence
                KeyRotation.saveClockWentBack(files, key);
            }
            files.saveRecords(saved.cluster(), next, saved.others());
            return new Restart(saved.withOwn(next), instance);
        } catch (IOException e) {
            if (clockBehind) {
                throw new ProblemException(needsNewKey(e), e);
            }
            if (!key.equals(previous.wireguardKey())) {
                throw new ProblemException(rotationUnfinished(e), e);
            }
            return new Restart(saved, instance);
        }
    }

    static Diagnosis needsNewKey(IOException failure) {
        return blocked("the clock went back, so this node needs a new WireGuard key", failure);
    }

    static Diagnosis rotationUnfinished(IOException failure) {
        return blocked("this node must finish an interrupted key rotation", failure);
    }

    private static Diagnosis blocked(String reason, IOException failure) {
        Diagnosis effect =
                ProblemCode.STATE_UNWRITABLE
                        .of("this node cannot start until it can save its state")
                        .because(reason)
                        .because("the agent retries automatically")
                        .fix(ProblemCode.CHECK_LOG);
        return effect.causedBy(failure);
    }
}
