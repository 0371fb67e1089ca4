// SPDX-License-Identifier: Apache-2.0

/// Starts the processes that outlive the agent, the userspace tunnel and the relay, and tracks
/// which build they run.
@NullMarked
package warren.agent.machine.process;

import org.jspecify.annotations.NullMarked;
