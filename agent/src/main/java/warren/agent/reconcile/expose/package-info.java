// SPDX-License-Identifier: Apache-2.0

/// Attaches the namespaces of exposed machines, and implements `warren expose`.
@NullMarked
package warren.agent.reconcile.expose;

import org.jspecify.annotations.NullMarked;
