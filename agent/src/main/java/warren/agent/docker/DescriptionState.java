// SPDX-License-Identifier: Apache-2.0
package warren.agent.docker;

import org.jspecify.annotations.Nullable;
import warren.agent.share.EncodedDescription;

/// What the agent knows of a container's description. Immutable.
///
/// @param isRead false if the container is not shared, or the request for its description failed
/// @param encoded null if the description is unread or too large
record DescriptionState(boolean isRead, @Nullable EncodedDescription encoded) {
    static final DescriptionState UNREAD = new DescriptionState(false, null);

    /// @param encoded null if the description is too large
    static DescriptionState read(@Nullable EncodedDescription encoded) {
        return new DescriptionState(true, encoded);
    }

    boolean isTooLarge() {
        return isRead && encoded == null;
    }
}
