// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.host;

import java.time.Duration;
import java.util.BitSet;
import warren.net.IpAddress;

/// A measurement of packet loss with small pings.
///
/// @param replies the number of replies, which are counted only until there are enough
/// @param limited whether only the first pings were answered. A rate limit does that, whereas loss
///     hits the pings at random
public record PingBurst(int replies, boolean limited) {
    public static final int PINGS = 20;

    /// With fewer replies, TCP transfers stall. A path that loses 70% of its packets delivers this
    /// many in one burst of 4,000, and a path that loses 10% fails to in one of 400.
    private static final int ENOUGH = 14;

    /// Blocks until enough replies have arrived, or until the timeout.
    public static PingBurst send(Host host, IpAddress to, Duration timeout) {
        BitSet answered = host.sendPings(to, PINGS, ENOUGH, 0, () -> timeout);
        int replies = answered.cardinality();
        return new PingBurst(
                replies, replies > 0 && replies < ENOUGH && answered.length() == replies);
    }

    public boolean passed() {
        return replies >= ENOUGH;
    }

    /// Whether too many pings were lost at random. No reply at all may mean that the target ignores
    /// pings.
    public boolean showsLoss() {
        return replies > 0 && !limited && !passed();
    }

    /// As in "laptop answers only 6 of 20 pings".
    public String describe(String target) {
        return "%s answers only %d of %d pings".formatted(target, replies, PINGS);
    }
}
