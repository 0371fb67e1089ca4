// SPDX-License-Identifier: Apache-2.0

/// Gives containers stable addresses for services, and keeps their replicas current. See
/// `docs/adr/0040-stable-addresses.md`.
@NullMarked
package warren.agent.naming.stable;

import org.jspecify.annotations.NullMarked;
