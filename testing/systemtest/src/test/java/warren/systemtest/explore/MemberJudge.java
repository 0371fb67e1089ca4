// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import warren.control.Finding;

/// Judges which nodes `warren peers` lists during a check, and what `status` says while an
/// ephemeral node is dead. Times are seconds since the check began. Pure.
final class MemberJudge {
    /// What one node has shown about another.
    private static final class View {
        private final String observer;
        private final Node peer;
        private final Expiry.Listing expected;
        private final List<String> changes = new ArrayList<>();
        private boolean listed;
        private boolean wasMissing;

        /// The time of the last answer, or -1 if there was none.
        private int seen = -1;

        View(String observer, Node peer, Expiry.Listing expected) {
            this.observer = observer;
            this.peer = peer;
            this.expected = expected;
        }

        void add(boolean nowListed, int seconds) {
            if (seen < 0 || listed != nowListed) {
                changes.add("%s at %d s".formatted(nowListed ? "listed" : "missing", seconds));
            }
            listed = nowListed;
            wasMissing |= !nowListed;
            seen = seconds;
        }

        @Override
        public String toString() {
            return "%s on %s: %s"
                    .formatted(
                            peer.name(),
                            observer,
                            seen < 0
                                    ? "no answer"
                                    : String.join(", ", changes) + ", until " + seen + " s");
        }
    }

    private final World world;
    private final Deadlines deadlines;
    private final boolean awaitsExpiry;
    private final List<View> views = new ArrayList<>();
    private final Map<String, Violation> reported = new LinkedHashMap<>();

    /// @param awaitsExpiry whether the check waits for the timeouts of ephemeral nodes
    MemberJudge(World world, Deadlines deadlines, boolean awaitsExpiry) {
        this.world = world;
        this.deadlines = deadlines;
        this.awaitsExpiry = awaitsExpiry;
        Expiry expiry = new Expiry(world);
        for (String observer : observers()) {
            for (Node peer : world.nodes()) {
                if (!peer.name().equals(observer)) {
                    views.add(new View(observer, peer, expiry.listing(observer, peer.name())));
                }
            }
        }
    }

    /// The nodes that can answer `warren peers`, which reads the tunnel's counters.
    List<String> observers() {
        return world.nodes().stream()
                .map(Node::name)
                .filter(node -> world.agentRuns(node) && !world.has(node, FaultKind.FREEZE_TUNNEL))
                .toList();
    }

    void addPeers(String observer, Collection<String> names, int seconds) {
        views.stream()
                .filter(view -> view.observer.equals(observer))
                .forEach(view -> view.add(names.contains(view.peer.name()), seconds));
    }

    /// Judges a `status` from a time at which the observer listed an ephemeral node as dead. The
    /// reports at the end of a check are not enough, because the node may have expired by then.
    void addStatus(String observer, String deadPeer, List<Finding> findings) {
        Blame blame = new Blame(world);
        for (Finding finding : findings) {
            if (blame.reportsAbsence(observer, finding)
                    && blame.absentPeerIn(observer, finding).equals(Optional.of(deadPeer))) {
                reported.putIfAbsent(
                        observer + " " + finding.code(), absenceReported(observer, finding));
            }
        }
    }

    static Violation absenceReported(String observer, Finding finding) {
        return new Violation(
                Violation.Rule.ABSENCE_REPORTED,
                finding.code(),
                "status on " + observer + ": " + finding.line());
    }

    /// @param seconds the time at which the latest round of questions began
    boolean isComplete(int seconds) {
        return (!awaitsExpiry || seconds >= deadlines.expiryWatch())
                && views.stream().noneMatch(view -> isPending(view) && seconds < deadline(view));
    }

    List<Violation> verdict() {
        return Stream.concat(
                        views.stream().flatMap(view -> verdict(view).stream()),
                        reported.values().stream())
                .toList();
    }

    private Optional<Violation> verdict(View view) {
        String kind = view.peer.isEphemeral() ? "ephemeral" : "permanent";
        if (view.expected == Expiry.Listing.ALWAYS && view.wasMissing) {
            return Optional.of(new Violation(Violation.Rule.FORGOTTEN, kind, view.toString()));
        }
        if (!isPending(view)) {
            return Optional.empty();
        }
        String text = "%s; the limit is %d s".formatted(view, deadline(view));
        return Optional.of(
                view.expected == Expiry.Listing.EXPIRES
                        ? new Violation(Violation.Rule.NOT_EXPIRED, text)
                        : new Violation(Violation.Rule.NOT_LISTED, kind, text));
    }

    /// Whether the check is waiting for a node to appear or disappear.
    private boolean isPending(View view) {
        return switch (view.expected) {
            case EVENTUALLY -> !view.listed;
            case EXPIRES -> awaitsExpiry && (view.listed || view.seen < 0);
            case ALWAYS, UNSPECIFIED -> false;
        };
    }

    private int deadline(View view) {
        return view.expected == Expiry.Listing.EXPIRES
                ? deadlines.expiry(view.peer)
                : deadlines.recovery();
    }

    /// The views in which a node was missing.
    @Override
    public String toString() {
        return views.stream()
                .filter(view -> view.wasMissing)
                .map(View::toString)
                .collect(Collectors.joining("; ", "missing peers [", "]"));
    }
}
