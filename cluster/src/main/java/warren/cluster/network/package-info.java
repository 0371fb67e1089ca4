// SPDX-License-Identifier: Apache-2.0

/// The replicated table of named networks, and its encoding.
@NullMarked
package warren.cluster.network;

import org.jspecify.annotations.NullMarked;
