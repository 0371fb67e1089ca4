// SPDX-License-Identifier: Apache-2.0

/// Runs [warren.paths] on the `paths` loop, with the sockets, the relay's registrations and the key
/// notices that share that loop.
@NullMarked
package warren.agent.membership.peer;

import org.jspecify.annotations.NullMarked;
