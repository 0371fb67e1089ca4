// SPDX-License-Identifier: Apache-2.0

/// Reads which packets the rules of nftables select, and what the rules do with them.
@NullMarked
package warren.linux.ruleset;

import org.jspecify.annotations.NullMarked;
