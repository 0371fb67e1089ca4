// SPDX-License-Identifier: Apache-2.0
/// Describes the containers with the label `warren.share`, collects the descriptions of all nodes,
/// and serves them as a read-only Docker API.
@NullMarked
package warren.agent.naming.discovery;

import org.jspecify.annotations.NullMarked;
