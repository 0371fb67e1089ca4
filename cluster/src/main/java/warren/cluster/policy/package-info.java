// SPDX-License-Identifier: Apache-2.0

/// What a node accepts from a worker.
@NullMarked
package warren.cluster.policy;

import org.jspecify.annotations.NullMarked;
