// SPDX-License-Identifier: Apache-2.0

/// Loads eBPF programs and their maps with `bpf(2)`.
@NullMarked
package warren.linux.bpf;

import org.jspecify.annotations.NullMarked;
