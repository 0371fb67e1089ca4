// SPDX-License-Identifier: Apache-2.0

/// Sends diagnostic requests to other agents, and converts results to and from their wire format.
@NullMarked
package warren.agent.diagnostics.remote;

import org.jspecify.annotations.NullMarked;
