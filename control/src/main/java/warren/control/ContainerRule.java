// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// The access rule of a [ClusterContainer].
///
/// @param allow null if its node does not respond
/// @param networkRules the names of the network's rules that apply; empty for the container's own
///     rule
public record ContainerRule(
        String nodeId, String address, @Nullable String allow, List<String> networkRules)
        implements Message {
    public ContainerRule {
        allow = allow == null ? null : Printable.of(allow);
        networkRules = networkRules.stream().map(Printable::of).toList();
    }
}
