// SPDX-License-Identifier: Apache-2.0

/// Tests how the cluster benchmark parses its options and evaluates results. To test the whole
/// benchmark, run it.
@NullMarked
package warren.bench.cluster;

import org.jspecify.annotations.NullMarked;
