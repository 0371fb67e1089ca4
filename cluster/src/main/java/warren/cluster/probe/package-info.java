// SPDX-License-Identifier: Apache-2.0

/// Path probes: nodes exchange requests and replies outside the tunnel, and learn from them what
/// the path between them can carry. `docs/internals/protocols.md` describes the format.
@NullMarked
package warren.cluster.probe;

import org.jspecify.annotations.NullMarked;
