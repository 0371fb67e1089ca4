// SPDX-License-Identifier: Apache-2.0

/// What a feature needs to be part of a node: the [NodeCore] that it builds on, and the [Registry]
/// to which it adds its API routes, findings and metrics.
@NullMarked
package warren.agent.membership.feature;

import org.jspecify.annotations.NullMarked;
