// SPDX-License-Identifier: Apache-2.0
package warren.control.api;

import java.util.List;
import warren.control.Message;
import warren.control.NodeRef;

/// Several nodes, as a JSON object that can have further fields.
public record NodeList(List<NodeRef> nodes) implements Message {
    public NodeList {
        nodes = List.copyOf(nodes);
    }
}
