// SPDX-License-Identifier: Apache-2.0

/// Reads text as people save, paste and type it, and derives safe names from it.
@NullMarked
package warren.control.text;

import org.jspecify.annotations.NullMarked;
