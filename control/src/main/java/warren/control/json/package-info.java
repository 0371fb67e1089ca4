// SPDX-License-Identifier: Apache-2.0

/// Annotations that control how records map to JSON.
@NullMarked
package warren.control.json;

import org.jspecify.annotations.NullMarked;
