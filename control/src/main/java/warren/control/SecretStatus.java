// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of the cluster secret and of its distribution; never the secret itself.
///
/// @param epoch its number: 1 for the first, one more with each rotation
/// @param alive how many nodes are alive, this one included
/// @param ready how many of these hold it
/// @param waiting nodes that have not confirmed yet that they hold it
/// @param evicted all nodes that were ever evicted
/// @param schedule null if `secret-rotation` is off on this node
public record SecretStatus(
        int epoch,
        int alive,
        int ready,
        List<Waiting> waiting,
        List<NodeRef> evicted,
        @Nullable Schedule schedule)
        implements Message {
    /// A node that lacks the newest secret, as far as this one knows.
    ///
    /// @param alive whether it is reachable; other nodes get the secret when they return
    public record Waiting(String name, String id, boolean alive) {}

    /// This node's schedule for rotating the secret.
    ///
    /// @param ageSeconds how long the node has held the secret, at most since rotation was enabled
    /// @param dueInSeconds the time until it rotates, unless it has to wait or another node is
    ///     first
    /// @param waiting what blocks a rotation, whether or not it is due
    public record Schedule(
            long intervalSeconds, long ageSeconds, long dueInSeconds, @Nullable String waiting) {}

    public SecretStatus(int epoch, int alive, List<Waiting> waiting, List<NodeRef> evicted) {
        int missing = (int) waiting.stream().filter(Waiting::alive).count();
        this(epoch, alive, alive - missing, waiting, evicted, null);
    }

    public SecretStatus {
        waiting = List.copyOf(waiting);
        evicted = List.copyOf(evicted);
    }

    public SecretStatus withSchedule(@Nullable Schedule next) {
        return new SecretStatus(epoch, alive, ready, waiting, evicted, next);
    }

    /// Whether every node that is alive holds it.
    public boolean isDone() {
        return ready == alive;
    }
}
