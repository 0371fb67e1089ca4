// SPDX-License-Identifier: Apache-2.0
package warren.agent.host;

import java.time.Duration;
import warren.net.IpAddress;

/// A measurement of packet loss with small pings.
///
/// @param replies the number of replies, which are counted only until there are enough
public record PingBurst(int replies) {
    public static final int PINGS = 20;

    /// With fewer replies, TCP transfers stall. A path that loses 70% of its packets delivers this
    /// many in one burst of 4,000, and a path that loses 10% fails to in one of 400.
    private static final int ENOUGH = 14;

    /// Blocks until enough replies have arrived, or until the timeout.
    public static PingBurst send(Host host, IpAddress to, Duration timeout) {
        return new PingBurst(host.ping(to, PINGS, ENOUGH, 0, timeout));
    }

    public boolean passed() {
        return replies >= ENOUGH;
    }

    /// Whether some pings were answered, but too few. No reply at all may mean that the target
    /// ignores pings.
    public boolean showsLoss() {
        return replies > 0 && !passed();
    }

    /// As in "laptop answers only 6 of 20 pings".
    public String describe(String target) {
        return "%s answers only %d of %d pings".formatted(target, replies, PINGS);
    }
}
