// SPDX-License-Identifier: Apache-2.0

/// Creates, lists and removes named networks.
@NullMarked
package warren.agent.network;

import org.jspecify.annotations.NullMarked;
