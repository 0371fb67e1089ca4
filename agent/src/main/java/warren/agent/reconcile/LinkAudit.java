// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.IntPredicate;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;

/// Decides which containers' links a full pass reads again: those that have had an event and, in a
/// periodic audit, a share of the others. Confined to the reconcile loop.
final class LinkAudit {
    /// Each audit reads at least this many links, because that costs little.
    private static final int FEW_LINKS = 16;

    /// This many audits read every link once.
    private static final int AUDITS_PER_ROUND = 10;

    /// Tests of a link's index for whether the last pass's findings about it still hold.
    ///
    /// @param hostEnd for its sysctls and tc filters, most of whose changes are events
    /// @param bothEnds also for the container's MAC address, whose change is no event on the host
    record Unchanged(IntPredicate hostEnd, IntPredicate bothEnds) {}

    /// The links that have had no event since a pass read them, the oldest reading first.
    private final SequencedSet<Integer> verified = new LinkedHashSet<>();

    private boolean requested;

    /// Makes the next pass an audit.
    void request() {
        requested = true;
    }

    void changed(int link) {
        verified.remove(link);
    }

    void allChanged() {
        verified.clear();
    }

    /// Starts a pass, which must then read all links that may have changed.
    Unchanged start(Snapshot snapshot) {
        List<Integer> containers =
                snapshot.links().stream()
                        .filter(NodeNetwork::isContainerLink)
                        .map(Link::index)
                        .toList();
        verified.retainAll(Set.copyOf(containers));
        boolean audits = requested;
        requested = false;
        if (audits) {

            int share = Math.max(FEW_LINKS, Math.ceilDiv(containers.size(), AUDITS_PER_ROUND));
            for (int i = 0; i < share && !verified.isEmpty(); i++) {
                verified.removeFirst();
            }
        }
        IntPredicate unchanged = Set.copyOf(verified)::contains;
        verified.addAll(containers);
        return new Unchanged(unchanged, audits ? _ -> false : unchanged);
    }
}
