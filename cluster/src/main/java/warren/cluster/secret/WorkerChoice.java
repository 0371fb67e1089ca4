// SPDX-License-Identifier: Apache-2.0
package warren.cluster.secret;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import warren.cluster.node.IdentityKey;

/// What a worker does with the chain of secrets that an admin has sent. Unlike an admin (see
/// [Epochs#choose]), a worker neither merges chains nor breaks ties: it cannot pass a chain on, so
/// its choice could leave it with a chain that no admin has.
public enum WorkerChoice {
    /// Both have the same newest secret.
    SAME,
    /// Adopt the admin's chain, with its members and evictions.
    ADOPT,
    /// The chains differ, but evict the same nodes. Adopt the admin's chain once no other admin
    /// uses ours, so that a worker does not alternate between two admins that cannot reach each
    /// other.
    RIVAL,
    /// The admin is behind, or an evicted node may have misled it.
    REFUSE;

    /// @param admins the admins that the worker knows
    /// @param responder the one of them that has sent `theirs`
    public static WorkerChoice of(
            Epochs ours, Epochs theirs, Set<IdentityKey> admins, IdentityKey responder) {
        if (ours.newest().secret().equals(theirs.newest().secret())) {
            // A new worker knows only the newest secret.
            return theirs.held().size() > ours.held().size() ? ADOPT : SAME;
        }
        if (theirs.secrets().contains(ours.newest().secret())) {
            return ADOPT;
        }
        if (ours.secrets().contains(theirs.newest().secret())) {
            return REFUSE;
        }
        List<Rotation> ourSteps = ours.since(theirs);
        List<Rotation> theirSteps = theirs.since(ours);
        Set<Eviction> known = evictions(ourSteps);
        Set<Eviction> offered = evictions(theirSteps);
        // An identity that the evicted node has forged can copy the eviction into its own chain.
        // An admin that has generated a secret of our chain has already checked for that.
        boolean isTrusted =
                known.isEmpty()
                        || ourSteps.getFirst().author().equals(responder)
                        || theirSteps.stream().allMatch(it -> admins.contains(it.author()));
        if (!offered.containsAll(known) || !isTrusted) {
            return REFUSE;
        }
        return known.containsAll(offered) ? RIVAL : ADOPT;
    }

    private static Set<Eviction> evictions(List<Rotation> steps) {
        return steps.stream().flatMap(it -> it.evictions().stream()).collect(Collectors.toSet());
    }
}
