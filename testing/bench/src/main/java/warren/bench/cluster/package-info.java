// SPDX-License-Identifier: Apache-2.0

/// The cluster benchmark. It simulates up to thousands of members, and measures how fast updates
/// spread, how much an idle node sends, and whether live nodes are declared dead.
@NullMarked
package warren.bench.cluster;

import org.jspecify.annotations.NullMarked;
