// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;
import warren.linux.route.NetworkEvent;

/// Recognises the kernel events that every start and stop of a container causes. Confined to the
/// reconcile loop.
final class ContainerEvents {
    /// The names of Warren's and Docker's veth links.
    private static final Pattern NAME = Pattern.compile("(wr|wx|veth).*");

    private final Set<Integer> links = new HashSet<>();

    void reset(Snapshot snapshot) {
        links.clear();
        snapshot.links().forEach(this::note);
    }

    @CanIgnoreReturnValue
    private boolean note(Link link) {
        if ("veth".equals(link.kind()) && NAME.matcher(link.name()).matches()) {
            links.add(link.index());
        }
        return links.contains(link.index());
    }

    /// A change of settings does not name its link, and each new link causes one.
    boolean includes(NetworkEvent event) {
        return switch (event) {
            case NetworkEvent.LinkChanged(Link link) -> note(link);
            case NetworkEvent.LinkRemoved(Link link) -> note(link);
            case NetworkEvent.AddressChanged(var address) -> links.contains(address.link());
            case NetworkEvent.AddressRemoved(var address) -> links.contains(address.link());
            case NetworkEvent.RouteChanged(var route) -> links.contains(route.link());
            case NetworkEvent.RouteRemoved(var route) -> links.contains(route.link());
            case NetworkEvent.NeighbourRemoved(var neighbour) -> links.contains(neighbour.link());
            default -> event == NetworkEvent.Resync.SETTINGS;
        };
    }
}
