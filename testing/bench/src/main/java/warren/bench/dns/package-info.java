// SPDX-License-Identifier: Apache-2.0

/// Lookup latency and memory use of the resolver for containers.
@NullMarked
package warren.bench.dns;

import org.jspecify.annotations.NullMarked;
