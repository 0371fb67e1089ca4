// SPDX-License-Identifier: Apache-2.0

/// The processes that keep the namespaces of exposed machines alive.
@NullMarked
package warren.agent.machine.forwarder;

import org.jspecify.annotations.NullMarked;
