// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.holder;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.ComposeProject;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.DataSet;
import warren.agent.machine.container.ServiceId;
import warren.agent.machine.container.Share;
import warren.cluster.node.OverlayNetwork;

/// A name that the running containers of one set of data have. Immutable.
///
/// @param container the name of one of those containers
/// @param service their Compose service, as [ServiceId#hashed] returns it; [ServiceId#NONE] if no
/// other project can have this name
/// @param instances their [DataSet#instance]s
/// @param veterans those of them that already ran when this node was upgraded
record Candidate(
        OwnName.Slot slot,
        String container,
        ServiceId service,
        Set<String> instances,
        Set<String> veterans) {

    static Map<OwnName.Slot, Candidate> of(
            Collection<Container> containers, OverlayNetwork overlay) {
        Map<OwnName.Slot, Candidate> all = new LinkedHashMap<>();
        for (Container container : containers) {
            DataSet data = container.names().data();
            ComposeProject project = container.names().project();
            for (OwnName.Slot slot : slots(container, overlay)) {
                Set<String> instance = Set.of(data.instance());
                // Saves room in gossip: `shop-db-1` needs no scope.
                ServiceId service =
                        slot.name().startsWith(project.name() + "-" + project.service() + "-")
                                ? ServiceId.NONE
                                : project.id();
                all.merge(
                        slot,
                        new Candidate(
                                slot,
                                container.title(),
                                service,
                                instance,
                                data.isInherited() ? instance : Set.of()),
                        Candidate::merge);
            }
        }
        return all;
    }

    /// The names of a container that keeps data, except the short ID, which no other container has.
    static List<OwnName.Slot> slots(Container container, OverlayNetwork overlay) {
        DataSet data = container.names().data();
        if (!data.exists()) {
            return List.of();
        }
        int network = overlay.around(container.address()).number();
        return container.names().dnsNames().stream()
                .filter(
                        it ->
                                !(container.isDocker()
                                        && it.length() == Share.ID_LENGTH
                                        && data.instance().startsWith(it)))
                .map(it -> new OwnName.Slot(data.id(), network, it))
                .toList();
    }

    private Candidate merge(Candidate other) {
        return new Candidate(
                slot,
                container,
                service,
                union(instances, other.instances),
                union(veterans, other.veterans));
    }

    private static Set<String> union(Set<String> one, Set<String> other) {
        return Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet());
    }

    OwnName with(@Nullable NameClaim claim) {
        return new OwnName(slot, container, service, null, veterans).with(claim);
    }
}
