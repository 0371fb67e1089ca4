// SPDX-License-Identifier: Apache-2.0
package warren.cluster.node;

import org.jspecify.annotations.Nullable;

/// What remains of a node that left or was forgotten, once its tombstone is gone: the last record
/// and incarnation that were known of it. Immutable.
///
/// @param expired whether the node was ephemeral and forgotten, and so may still be running
/// @param workerTerms see [NodeRecord#workerTerms]
public record DroppedMember(
        NodeId id, long sequence, int incarnation, boolean expired, @Nullable String workerTerms) {}
