// SPDX-License-Identifier: Apache-2.0

/// Everything that the agent needs from its machine, in one interface
/// ([warren.agent.machine.host.Host]), and its implementation for Linux. Tests implement it in
/// memory, on virtual time.
///
/// The package also has the loops ([warren.agent.machine.host.Loop]): threads that own state, each
/// with a queue of work. Callers take no lock of a loop, so there is no lock order.
@NullMarked
package warren.agent.machine.host;

import org.jspecify.annotations.NullMarked;
