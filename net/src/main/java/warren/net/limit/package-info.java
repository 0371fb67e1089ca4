// SPDX-License-Identifier: Apache-2.0

/// Limits on rates, connections and counters, for Warren's own modules. Not part of the public API.
@NullMarked
package warren.net.limit;

import org.jspecify.annotations.NullMarked;
