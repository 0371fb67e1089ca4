// SPDX-License-Identifier: Apache-2.0
package warren.control;

import org.jspecify.annotations.Nullable;

/// `warren attach --keeps-data`.
///
/// @param allow the container's access rule; null for none
public record DataAttachRequest(AttachRequest container, @Nullable String allow)
        implements Message {}
