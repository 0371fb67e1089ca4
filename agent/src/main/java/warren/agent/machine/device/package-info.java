// SPDX-License-Identifier: Apache-2.0

/// Laptops, phones and other plain WireGuard peers for which this node is the gateway.
@NullMarked
package warren.agent.machine.device;

import org.jspecify.annotations.NullMarked;
