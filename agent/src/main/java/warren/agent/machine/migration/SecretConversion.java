// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.migration;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import warren.cluster.node.ClusterId;
import warren.cluster.node.Identity;
import warren.cluster.node.LabelledHash;
import warren.cluster.secret.ClusterSecret;
import warren.cluster.secret.Epoch;
import warren.cluster.secret.Epochs;
import warren.cluster.secret.Eviction;
import warren.cluster.secret.Rotation;
import warren.cluster.store.StateFiles;

/// Restates format 1 secrets and evictions under the local node's signature, because the original
/// signatures cover obsolete layouts. A peer that missed a rotation then catches up as usual.
final class SecretConversion {
    private SecretConversion() {}

    /// @param secrets newest first
    static StateFiles.SecretsFile convert(
            List<ClusterSecret> secrets,
            List<Format1.Evicted> evicted,
            Identity self,
            ClusterId cluster) {
        List<Eviction> evictions =
                evicted.stream()
                        .sorted(Comparator.comparingInt(Format1.Evicted::lastSecret))
                        .map(node -> Eviction.sign(node.id(), node.name(), self, cluster))
                        .distinct()
                        .toList();
        // Every peer that is behind reads the newest rotation, so that one carries the evictions.
        List<Eviction> latest =
                evictions.reversed().stream()
                        .filter(eviction -> !eviction.evicted().equals(self.id()))
                        .limit(Rotation.MAX_EVICTED)
                        .toList();
        List<ClusterSecret> chain = consecutive(secrets);
        List<Epoch> epochs = new ArrayList<>();
        for (int i = 0; i + 1 < chain.size(); i++) {
            List<Eviction> carried = i == 0 ? latest : List.of();
            Rotation rotation =
                    Rotation.sign(chain.get(i), chain.get(i + 1), carried, self, cluster);
            epochs.add(new Epoch(chain.get(i), rotation));
        }
        epochs.add(new Epoch(chain.getLast(), null));
        return new StateFiles.SecretsFile(cluster, epochs, evictions);
    }

    /// Format 1 allowed gaps and repeats in the numbers. This keeps one secret per number, as far
    /// back as a node does today, and fills gaps.
    private static List<ClusterSecret> consecutive(List<ClusterSecret> secrets) {
        List<ClusterSecret> chain = new ArrayList<>(List.of(secrets.getFirst()));
        for (ClusterSecret older : secrets) {
            if (older.number() < chain.getLast().number()
                    && chain.getFirst().number() - older.number() < Epochs.KEPT) {
                while (chain.getLast().number() - 1 > older.number()) {
                    chain.add(fillerBefore(chain.getLast()));
                }
                chain.add(older);
            }
        }
        return chain;
    }

    /// Only holders of the newer secret can compute it, and they all get the same.
    private static ClusterSecret fillerBefore(ClusterSecret newer) {
        return new ClusterSecret(
                newer.number() - 1,
                LabelledHash.of(ClusterSecret.LENGTH, "warren filler secret", newer.toBytes()));
    }
}
