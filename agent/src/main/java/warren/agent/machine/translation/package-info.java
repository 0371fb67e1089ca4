// SPDX-License-Identifier: Apache-2.0

/// The rules, routes and conntrack entries that translate stable addresses inside a container.
@NullMarked
package warren.agent.machine.translation;

import org.jspecify.annotations.NullMarked;
