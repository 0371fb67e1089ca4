// SPDX-License-Identifier: Apache-2.0

/// The eBPF program that forwards packets between containers ahead of the ruleset: its table of
/// destinations and its tc filters. The program itself is `agent/src/main/c/fast_path.c`.
@NullMarked
package warren.agent.fastpath;

import org.jspecify.annotations.NullMarked;
