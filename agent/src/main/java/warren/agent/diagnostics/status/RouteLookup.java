// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.status;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.Snapshot;
import warren.control.Diagnosis;
import warren.linux.route.Link;
import warren.linux.route.Route;
import warren.net.IpAddress;

/// Where the host sends packets for an address.
///
/// @param link null if there is no route
public record RouteLookup(String address, @Nullable String link, String expected) {
    public @Nullable Diagnosis finding() {
        if (expected.equals(link)) {
            return null;
        }
        return ProblemCode.ROUTE_CONFLICT
                .of(
                        link == null
                                ? "this host has no route to " + address
                                : "this host sends packets for " + address + " to " + link)
                .because("Warren routes that address to " + expected)
                .fix(
                        "find the other program's rule or route on this host, and remove it",
                        "ip rule; ip route get " + address);
    }

    public static RouteLookup of(Kernel kernel, Snapshot snapshot, IpAddress to, String expected)
            throws IOException {
        Route route = kernel.routeTo(to);
        Link link = route == null ? null : snapshot.link(route.link());
        return new RouteLookup(to.toString(), link == null ? null : link.name(), expected);
    }
}
