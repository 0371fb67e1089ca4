// SPDX-License-Identifier: Apache-2.0

/// The table of the ports that a node's settings give it.
@NullMarked
package warren.agent.port;

import org.jspecify.annotations.NullMarked;
