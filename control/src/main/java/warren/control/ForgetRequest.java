// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `warren forget` for several nodes. Exactly one of the two selections must be given.
///
/// @param nodes names, IDs or prefixes of IDs
/// @param deadForSeconds selects all nodes that have been dead for at least this long
public record ForgetRequest(List<String> nodes, @Nullable Long deadForSeconds) implements Message {
    public ForgetRequest {
        nodes = List.copyOf(nodes);
    }
}
