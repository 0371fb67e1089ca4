// SPDX-License-Identifier: Apache-2.0

/// The immutable description of the network that all other packages read.
@NullMarked
package warren.agent.membership.map;

import org.jspecify.annotations.NullMarked;
