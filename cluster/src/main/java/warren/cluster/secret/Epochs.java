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

/// The chain of secrets that a node holds, newest first. A signed [Rotation] links each secret to
/// its predecessor. When two nodes hold different chains, [#choose] decides which chain they
/// continue with. Immutable, except that the owner may wipe the secrets.
public record Epochs(List<Epoch> held) {
    /// How many secrets a node keeps: the newest, and three older secrets with which nodes that
    /// were down can still rejoin.
    public static final int KEPT = 4;

    /// What a node does after comparing its chain with another node's.
    public enum Choice {
        /// Both have the same newest secret.
        SAME,
        /// Keep our own chain.
        OURS,
        /// Adopt the other node's chain, with its members and evictions.
        THEIRS,
        /// Generate one more secret: each chain evicts a node that the other does not.
        BOTH,
        /// Stay apart: neither side accepts the other's chain. An operator must decide.
        APART
    }

    public Epochs {
        held = List.copyOf(held);
        if (held.isEmpty()) {
            throw new IllegalArgumentException("at least one secret is required");
        }
    }

    public Epoch newest() {
        return held.getFirst();
    }

    public List<EpochSecret> secrets() {
        return held.stream().map(Epoch::secret).toList();
    }

    public boolean holds(int tag) {
        return held.stream().anyMatch(epoch -> epoch.tag() == tag);
    }

    /// This chain with one more secret at its head.
    public Epochs with(Epoch next) {
        List<Epoch> chain = new ArrayList<>(held.subList(0, Math.min(KEPT - 1, held.size())));
        chain.addFirst(next);
        return new Epochs(chain);
    }

    /// Whether each secret is linked to its predecessor by a validly signed rotation, and the chain
    /// has at most [#KEPT] secrets.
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

    /// Decides between this node's chain and a peer's. The peer may have been misled by an evicted
    /// node, which knows old secrets, including those of discarded rotations, and can list any
    /// members. So we adopt a chain only on two conditions. First, members generated its secrets
    /// and decided its evictions. Second, the chain evicts every node that our own chain evicts,
    /// without exception: otherwise an evicted node could return by having its evictor evicted.
    ///
    /// Evictions of one node by different authors are distinct. Otherwise an evicted node could
    /// forge an identity and have that identity sign a second eviction of the node, and the
    /// resulting chain would seem to contain our eviction. Chains with different evictions are
    /// merged, for the members that both sides know.
    ///
    /// @param ours the members, according to this node
    /// @param others the members, according to the peer
    /// @param earlier the nodes that were evicted before the chains diverged: to evict them again
    ///     changes nothing
    public Choice choose(
            Epochs theirs, Set<IdentityKey> ours, Set<IdentityKey> others, Set<NodeId> earlier) {
        if (newest().secret().equals(theirs.newest().secret())) {
            // A joining node with a token knows only the newest secret.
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
        Set<Eviction> ourEvictions = evictions(ourSteps, earlier);
        Set<Eviction> theirEvictions = evictions(theirSteps, earlier);
        if (!isDecidedBy(ours, theirEvictions, ourEvictions)
                || !isDecidedBy(others, ourEvictions, theirEvictions)) {
            return Choice.APART;
        }
        boolean oursAcceptable = isGeneratedBy(others, ourSteps);
        boolean theirsAcceptable = isGeneratedBy(ours, theirSteps);
        boolean takeOurs = oursAcceptable && ourEvictions.containsAll(theirEvictions);
        boolean takeTheirs = theirsAcceptable && theirEvictions.containsAll(ourEvictions);
        if (takeOurs && takeTheirs) {
            boolean greater = ourSteps.getLast().isGreaterThan(theirSteps.getLast());
            return greater ? Choice.OURS : Choice.THEIRS;
        }
        if (takeOurs || takeTheirs) {
            return takeOurs ? Choice.OURS : Choice.THEIRS;
        }
        if (oursAcceptable && theirsAcceptable) {
            return Choice.BOTH;
        }
        // If one side rejects the other's chain because an evicted node generated one of its
        // secrets, the side with the acceptable chain generates the next secret. That side's member
        // list will replace the other side's, and an evicted node may have tampered with it. So
        // both lists must agree, apart from evicted nodes.
        Set<NodeId> evicted = new HashSet<>(earlier);
        ourEvictions.forEach(eviction -> evicted.add(eviction.evicted()));
        theirEvictions.forEach(eviction -> evicted.add(eviction.evicted()));
        if (oursAcceptable == theirsAcceptable
                || !without(ours, evicted).equals(without(others, evicted))) {
            return Choice.APART;
        }
        return oursAcceptable ? Choice.BOTH : Choice.OURS;
    }

    private static Set<IdentityKey> without(Set<IdentityKey> members, Set<NodeId> evicted) {
        return members.stream()
                .filter(key -> !evicted.contains(key.id()))
                .collect(Collectors.toSet());
    }

    /// Whether members generated all these secrets.
    private static boolean isGeneratedBy(Set<IdentityKey> members, List<Rotation> steps) {
        return steps.stream().allMatch(step -> members.contains(step.author()));
    }

    /// Whether the author of every eviction that is not in `known` is one of `members`.
    private static boolean isDecidedBy(
            Set<IdentityKey> members, Set<Eviction> evictions, Set<Eviction> known) {
        return evictions.stream()
                .filter(eviction -> !known.contains(eviction))
                .allMatch(eviction -> members.contains(eviction.author()));
    }

    /// The rotations made since the newest secret that `other` holds too, newest first.
    public List<Rotation> since(Epochs other) {
        List<EpochSecret> common = other.secrets();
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
