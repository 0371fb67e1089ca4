// SPDX-License-Identifier: Apache-2.0

/// Traffic control: queueing disciplines, and filters that run eBPF programs.
@NullMarked
package warren.linux.tc;

import org.jspecify.annotations.NullMarked;
