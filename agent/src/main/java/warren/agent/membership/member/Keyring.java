// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.util.List;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.EpochSecret;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;

/// The valid secrets and the evicted nodes, as this node knows them at one moment. Immutable. The
/// secrets stay in memory as long as the agent runs.
///
/// @param epochs newest first
public record Keyring(List<Epoch> epochs, List<Eviction> evictions) {
    public Keyring {
        epochs = List.copyOf(epochs);
        evictions = List.copyOf(evictions);
    }

    public Epoch newest() {
        return epochs.getFirst();
    }

    public List<EpochSecret> secrets() {
        return epochs.stream().map(Epoch::secret).toList();
    }

    /// @throws IllegalStateException on a worker
    public List<ClusterSecret> clusterSecrets() {
        return epochs.stream().map(Epoch::clusterSecret).toList();
    }

    /// The tags with which records announce the secrets held.
    public List<Integer> tags() {
        return epochs.stream().map(Epoch::tag).toList();
    }

    /// The rotations since the newest secret with one of these tags; `KEPT` if none is kept.
    public int missed(List<Integer> tags) {
        int newer = (int) epochs.stream().takeWhile(it -> !tags.contains(it.tag())).count();
        return newer == epochs.size() ? Epochs.KEPT : newer;
    }
}
