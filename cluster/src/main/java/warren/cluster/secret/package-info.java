// SPDX-License-Identifier: Apache-2.0

/// The cluster secret: which node generated it, the order of rotations, which nodes were evicted
/// with it, and the keys that two nodes derive from it. [warren.cluster.secret.Epochs] decides
/// which of two chains of secrets is valid.
@NullMarked
package warren.cluster.secret;

import org.jspecify.annotations.NullMarked;
