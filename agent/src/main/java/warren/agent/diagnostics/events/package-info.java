// SPDX-License-Identifier: Apache-2.0

/// Records what this node observes of the cluster, for `warren events`.
@NullMarked
package warren.agent.diagnostics.events;

import org.jspecify.annotations.NullMarked;
