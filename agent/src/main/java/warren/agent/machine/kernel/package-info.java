// SPDX-License-Identifier: Apache-2.0

/// The node's network stack: the actual state ([Snapshot]), the desired state ([DesiredState]), and
/// the pure comparison that yields the changes ([KernelPlan]). Warren removes only what it created:
/// its links carry the alias `warren`, and its routes Warren's protocol number. The only host
/// setting that it changes is forwarding ([Forwarding]).
@NullMarked
package warren.agent.machine.kernel;

import org.jspecify.annotations.NullMarked;
