// SPDX-License-Identifier: Apache-2.0

/// Tests how the fleet benchmark parses its arguments and reports results. To test the whole
/// benchmark, run it.
@NullMarked
package warren.bench.fleet;

import org.jspecify.annotations.NullMarked;
