// SPDX-License-Identifier: Apache-2.0

/// DNS transport: the message codec, the sockets on the host and in each container's network
/// namespace, and forwarding. `warren.agent.naming.names` decides what to answer.
@NullMarked
package warren.agent.machine.dns;

import org.jspecify.annotations.NullMarked;
