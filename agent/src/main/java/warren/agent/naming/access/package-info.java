// SPDX-License-Identifier: Apache-2.0

/// Turns the names in access rules into addresses. A *grant* is a node's promise to another that
/// one of its addresses sends only under a certain name. See `docs/adr/0028-access-rules.md`.
@NullMarked
package warren.agent.naming.access;

import org.jspecify.annotations.NullMarked;
