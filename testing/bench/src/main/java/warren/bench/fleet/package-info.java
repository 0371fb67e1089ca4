// SPDX-License-Identifier: Apache-2.0

/// Measures one real node in a large, live cluster whose other members are simulated.
@NullMarked
package warren.bench.fleet;

import org.jspecify.annotations.NullMarked;
