// SPDX-License-Identifier: Apache-2.0

/// Container-to-container performance across two machines, compared with manual setups.
@NullMarked
package warren.bench.containers;

import org.jspecify.annotations.NullMarked;
