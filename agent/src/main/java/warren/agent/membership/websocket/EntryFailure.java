// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.websocket;

import warren.cluster.node.NodeId;
import warren.control.Diagnosis;

/// Why this node cannot connect to an entry point.
///
/// @param viaProxy whether a connection went through an HTTP proxy
public record EntryFailure(NodeId entryPoint, boolean viaProxy, Diagnosis finding) {}
