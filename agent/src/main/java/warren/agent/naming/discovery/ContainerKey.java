// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import warren.cluster.node.NodeId;

/// Identifies a shared container. Cloned hosts have containers with the same ID.
///
/// @param id Docker's short ID
record ContainerKey(NodeId node, String id) {}
