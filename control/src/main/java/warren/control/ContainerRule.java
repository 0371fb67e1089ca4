// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;
import warren.control.text.Printable;

/// The access rule of a [ClusterContainer].
///
/// @param allow null if its node does not respond
public record ContainerRule(String nodeId, String address, @Nullable String allow)
        implements Message {
    public ContainerRule {
        allow = allow == null ? null : Printable.of(allow);
    }
}
