// SPDX-License-Identifier: Apache-2.0

/// The routes of the agent's API, and the messages that are not part of the exported Java API. Only
/// the agent and the command line may use this package, so its types can change.
@NullMarked
package warren.control.api;

import org.jspecify.annotations.NullMarked;
