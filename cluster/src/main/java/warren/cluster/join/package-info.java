// SPDX-License-Identifier: Apache-2.0

/// The join exchange over TCP, both sides, as state machines: bytes in, steps out.
/// `docs/internals/protocols.md` draws the frames.
@NullMarked
package warren.cluster.join;

import org.jspecify.annotations.NullMarked;
