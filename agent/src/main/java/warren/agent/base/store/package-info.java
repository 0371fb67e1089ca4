// SPDX-License-Identifier: Apache-2.0

/// The agent's files in `/var/lib/warren` (mode 0700, files 0600). Each file is replaced as a
/// whole: the new content is written to a second file, forced to disk, and renamed. So a crash or a
/// full disk leaves the old file, never half of a new one.
@NullMarked
package warren.agent.base.store;

import org.jspecify.annotations.NullMarked;
