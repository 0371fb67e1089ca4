// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;

/// Several nodes, as a JSON object that can have further fields.
public record NodeList(List<NodeRef> nodes) implements Message {
    public NodeList {
        nodes = List.copyOf(nodes);
    }
}
