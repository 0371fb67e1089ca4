// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.List;

/// Whether the container at an address should get requests, and what proxies may discover there.
///
/// @param healthy false while the health check fails, even if the container is also paused or
///     stopping. Older nodes know only this flag
/// @param shares the shared containers at this address: the container itself, and the sidecars in
///     its network namespace
/// @param checked whether the container has a health check
public record Availability(
        boolean healthy, Readiness readiness, List<Share> shares, boolean checked) {
    public static final Availability READY = of(Readiness.READY);

    public Availability {
        shares = List.copyOf(shares);
    }

    public static Availability of(Readiness readiness) {
        return new Availability(readiness != Readiness.UNHEALTHY, readiness, List.of(), false);
    }

    /// Whether the container is ready because its health check passes.
    public boolean passesHealthCheck() {
        return checked && readiness == Readiness.READY;
    }
}
