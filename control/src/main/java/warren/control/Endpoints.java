// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// Where peers reach this node, each as `HOST:PORT`.
///
/// @param configured set by the operator; empty if the endpoints are detected
/// @param advertised those in the node's record
public record Endpoints(List<String> configured, List<String> advertised) implements Message {
    public Endpoints {
        configured = List.copyOf(configured);
        advertised = List.copyOf(advertised);
    }
}
