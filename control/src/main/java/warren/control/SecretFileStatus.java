// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// Whether this node admits others with the secret file that created its cluster.
///
/// @param admitsNodes false also if no secret file created the cluster
/// @param expiresInSeconds null if the file admits no nodes, or does not expire
public record SecretFileStatus(boolean admitsNodes, @Nullable Long expiresInSeconds)
        implements Message {}
