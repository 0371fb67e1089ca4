// SPDX-License-Identifier: Apache-2.0

/// JMH benchmarks of the work per packet or per handshake: one class for each primitive, with
/// results per operation. `./dev bench primitives` runs them. Record the machine, the commit and
/// the command with every result. Not part of the product.
@NullMarked
package warren.bench;

import org.jspecify.annotations.NullMarked;
