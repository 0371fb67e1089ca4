// SPDX-License-Identifier: Apache-2.0
/// Decides which set of data holds a name, so that two databases with one name never become
/// replicas by accident. Each node decides for its own containers, from the claims that all nodes
/// publish.
@NullMarked
package warren.agent.naming.holder;

import org.jspecify.annotations.NullMarked;
