// SPDX-License-Identifier: Apache-2.0

/// What a process needs to give up root while it runs.
@NullMarked
package warren.linux.privilege;

import org.jspecify.annotations.NullMarked;
