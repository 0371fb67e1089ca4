// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import warren.cluster.node.ClusterId;
import warren.cluster.node.IdentityKey;
import warren.cluster.node.NodeId;

/// The line of secrets that a node holds, newest first. A statement links each to the one before
/// it. Also decides which of two lines two nodes continue with. Immutable, except that the owner
/// may wipe the secrets.
public record Epochs(List<Epoch> held) {
    /// The newest, and three before it for nodes that were down.
    public static final int KEPT = 4;

    /// What a node does after comparing its line with another node's.
    public enum Choice {
        /// Both have the same newest secret.
        SAME,
        /// Keep our own line.
        OURS,
        /// Take over the other's line, with its members and evictions.
        THEIRS,
        /// Draw one more secret: each line evicts a node that the other does not.
        BOTH,
        /// Stay apart: neither side accepts the other's line. People have to decide.
        APART
    }

    public Epochs {
        held = List.copyOf(held);
        if (held.isEmpty()) {
            throw new IllegalArgumentException("a node holds a secret");
        }
    }

    public Epoch newest() {
        return held.getFirst();
    }

    public List<ClusterSecret> secrets() {
        return held.stream().map(Epoch::secret).toList();
    }

    public boolean holds(int tag) {
        return held.stream().anyMatch(epoch -> epoch.tag() == tag);
    }

    /// This line with one more secret at its head.
    public Epochs with(Epoch next) {
        List<Epoch> line = new ArrayList<>(held.subList(0, Math.min(KEPT - 1, held.size())));
        line.addFirst(next);
        return new Epochs(line);
    }

    /// Whether each secret follows the next by a statement that its author signed.
    public boolean isSound(ClusterId cluster) {
        for (int i = 0; i + 1 < held.size(); i++) {
            Rotation rotation = held.get(i).rotation();
            Epoch before = held.get(i + 1);
            if (rotation == null
                    || rotation.follows() != before.tag()
                    || rotation.number() != before.number() + 1
                    || !rotation.isSignedFor(cluster)) {
                return false;
            }
        }
        return held.size() <= KEPT;
    }

    /// Decides between this node's line and another's. An evicted node may have misled the other:
    /// it knows old secrets, even a member's that lost, and can name any members it likes. So we
    /// take over a line only on two conditions. First, members drew its secrets and decided its
    /// evictions. Second, it evicts every node that our own line evicts, without exception:
    /// otherwise an evicted node could return by having its evictor evicted.
    ///
    /// The same node evicted by others is another eviction. Otherwise an identity that an evicted
    /// node made up could evict it too, and its line would seem to contain our eviction. Lines
    /// with different evictions are joined, for the members that both know.
    ///
    /// @param ours the members, according to this node
    /// @param others the members, according to the other
    /// @param earlier the nodes that were evicted before the lines parted: to evict them again
    ///     changes nothing
    public Choice choose(
            Epochs theirs, Set<IdentityKey> ours, Set<IdentityKey> others, Set<NodeId> earlier) {
        if (newest().secret().equals(theirs.newest().secret())) {
            // A newcomer with a token knows only the newest secret.
            return theirs.held.size() > held.size() ? Choice.THEIRS : Choice.SAME;
        }
        if (theirs.secrets().contains(newest().secret())) {
            return Choice.THEIRS; // they continued from our newest secret
        }
        if (secrets().contains(theirs.newest().secret())) {
            return Choice.OURS;
        }
        if (Collections.disjoint(secrets(), theirs.secrets())) {
            return Choice.APART;
        }
        List<Rotation> ourSteps = since(theirs);
        List<Rotation> theirSteps = theirs.since(this);
        Set<Eviction> ourOut = evictions(ourSteps, earlier);
        Set<Eviction> theirOut = evictions(theirSteps, earlier);
        if (!isDecidedBy(ours, theirOut, ourOut) || !isDecidedBy(others, ourOut, theirOut)) {
            return Choice.APART;
        }
        boolean oursWillDo = isGeneratedBy(others, ourSteps);
        boolean theirsWillDo = isGeneratedBy(ours, theirSteps);
        boolean takeOurs = oursWillDo && ourOut.containsAll(theirOut);
        boolean takeTheirs = theirsWillDo && theirOut.containsAll(ourOut);
        if (takeOurs && takeTheirs) {
            boolean greater = ourSteps.getLast().isGreaterThan(theirSteps.getLast());
            return greater ? Choice.OURS : Choice.THEIRS;
        }
        if (takeOurs || takeTheirs) {
            return takeOurs ? Choice.OURS : Choice.THEIRS;
        }
        if (oursWillDo && theirsWillDo) {
            return Choice.BOTH;
        }
        // One side does not take what an evicted node drew, so the other draws the next secret. Its
        // list of members will replace the other's, and an evicted node may have changed it.
        Set<NodeId> out = new HashSet<>(earlier);
        ourOut.forEach(eviction -> out.add(eviction.evicted()));
        theirOut.forEach(eviction -> out.add(eviction.evicted()));
        if (oursWillDo == theirsWillDo || !without(ours, out).equals(without(others, out))) {
            return Choice.APART;
        }
        return oursWillDo ? Choice.BOTH : Choice.OURS;
    }

    private static Set<IdentityKey> without(Set<IdentityKey> members, Set<NodeId> out) {
        return members.stream().filter(key -> !out.contains(key.id())).collect(Collectors.toSet());
    }

    /// Whether members drew all these secrets.
    private static boolean isGeneratedBy(Set<IdentityKey> members, List<Rotation> steps) {
        return steps.stream().allMatch(step -> members.contains(step.author()));
    }

    /// Whether members decided the evictions that are not known yet.
    private static boolean isDecidedBy(
            Set<IdentityKey> members, Set<Eviction> evictions, Set<Eviction> known) {
        return evictions.stream()
                .filter(eviction -> !known.contains(eviction))
                .allMatch(eviction -> members.contains(eviction.author()));
    }

    /// The statements made since the newest secret that `other` holds too, newest first.
    public List<Rotation> since(Epochs other) {
        List<ClusterSecret> common = other.secrets();
        return held.stream()
                .takeWhile(epoch -> !common.contains(epoch.secret()))
                .map(Epoch::rotation)
                .filter(Objects::nonNull)
                .toList();
    }

    private static Set<Eviction> evictions(List<Rotation> steps, Set<NodeId> earlier) {
        return steps.stream()
                .flatMap(step -> step.evictions().stream())
                .filter(eviction -> !earlier.contains(eviction.evicted()))
                .collect(Collectors.toSet());
    }
}
