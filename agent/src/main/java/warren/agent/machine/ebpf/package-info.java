// SPDX-License-Identifier: Apache-2.0

/// Loads Warren's eBPF programs, whose source is in `agent/src/main/c`, and maintains their maps
/// and tc filters. [FastPath] forwards packets between containers ahead of the ruleset, and
/// [FailClosedFilters] stops other traffic while the ruleset is missing.
@NullMarked
package warren.agent.machine.ebpf;

import org.jspecify.annotations.NullMarked;
