// SPDX-License-Identifier: Apache-2.0

/// `./dev bench tunnel`: compares `warren wireguard` with other tunnels, in its own network
/// namespaces. [TunnelBenchmark] is the program. [Round] measures all contenders once, and [Pair]
/// measures one of them. [Figure] lists the measured values. [ManyPeers] is the part with hundreds
/// of peers. Ratios are computed within a round, because the other load on the machine changes from
/// round to round.
@NullMarked
package warren.bench.tunnel;

import org.jspecify.annotations.NullMarked;
