// SPDX-License-Identifier: Apache-2.0

/// Tests the parsers and calculations of the tunnel benchmark. To test the whole benchmark, run it.
@NullMarked
package warren.bench.tunnel;

import org.jspecify.annotations.NullMarked;
