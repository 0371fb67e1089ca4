// SPDX-License-Identifier: Apache-2.0
package warren.agent.probe;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import warren.agent.kernel.VxlanDevice;
import warren.cluster.node.NodeId;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Finds out which peers on trusted subnets VXLAN reaches, by small questions to its port. A
/// firewall there would drop all that containers send, and VXLAN itself never notices. Confined to
/// the `paths` loop.
final class VxlanProbes {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The same until the first answer.
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Three answers may be lost.
    private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(16);

    /// Sends a question, and returns its counter; negative if it cannot.
    interface Outbox {
        long ask(NodeId peer, Endpoint to);
    }

    /// One peer. Without an answer, it counts as shut some time after the first question.
    private static final class Trial {
        private final IpAddress at;
        private long dueNanos;

        /// When it last answered; before that, when the trial began.
        private long heardNanos;

        private boolean open;

        Trial(IpAddress at, long nowNanos) {
            this.at = at;
            this.dueNanos = nowNanos;
            this.heardNanos = nowNanos;
        }
    }

    private final Map<NodeId, Trial> trials = new HashMap<>();
    private final Map<Long, NodeId> pending = new HashMap<>();

    /// Sets the peers that may be reached by VXLAN.
    void know(Map<NodeId, IpAddress> near, long nowNanos) {
        trials.entrySet().removeIf(each -> !each.getValue().at.equals(near.get(each.getKey())));
        near.forEach((peer, at) -> trials.computeIfAbsent(peer, _ -> new Trial(at, nowNanos)));
    }

    /// Asks who is due, and returns when to call again.
    long run(Outbox outbox, long nowNanos) {
        pending.values().retainAll(trials.keySet());
        long next = nowNanos + PERIOD_NANOS;
        for (Map.Entry<NodeId, Trial> each : trials.entrySet()) {
            Trial trial = each.getValue();
            trial.open &= nowNanos - trial.heardNanos <= KEEP_NANOS;
            if (trial.dueNanos - nowNanos <= 0) {
                trial.dueNanos = nowNanos + (trial.open ? PERIOD_NANOS : FIRST_NANOS);
                pending.values().remove(each.getKey());
                long counter = outbox.ask(each.getKey(), Endpoint.of(trial.at, VxlanDevice.PORT));
                pending.put(counter, each.getKey());
            }
            next = trial.dueNanos - next < 0 ? trial.dueNanos : next;
        }
        return next;
    }

    void answered(NodeId peer, long counter, long nowNanos) {
        Trial trial = pending.remove(counter, peer) ? trials.get(peer) : null;
        if (trial != null) {
            trial.open = true;
            trial.heardNanos = nowNanos;
        }
    }

    /// The peers that VXLAN reaches.
    Set<NodeId> open() {
        return peers(trial -> trial.open);
    }

    /// The peers that should have answered by now.
    Set<NodeId> blocked(long nowNanos) {
        return peers(trial -> !trial.open && nowNanos - trial.heardNanos > KEEP_NANOS);
    }

    private Set<NodeId> peers(Predicate<Trial> which) {
        return trials.entrySet().stream()
                .filter(each -> which.test(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
