// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// `leases.json`: the most recent leases, oldest first. They are only hints, so a failure to read
/// or write them stops nothing. Confined to the reconcile loop.
final class Leases {
    private static final int LIMIT = 1024;

    private final StateFile<List<Lease>> file;
    private final OverlayNetwork network;
    private final List<Lease> leases = new ArrayList<>();

    Leases(StateDirectory directory, OverlayNetwork network) {
        this.file =
                new StateFile<>(
                        directory,
                        NodeFiles.LEASES,
                        List.of(),
                        it -> StateFile.parseJson(it, Leases::read),
                        Leases::encode);
        this.network = network;
        leases.addAll(file.loadOrEmpty());
    }

    private static List<Lease> read(JsonNode all) {
        return all.propertyStream()
                .map(it -> new Lease(IpAddress.parse(it.getKey()), it.getValue().stringValue("")))
                .toList();
    }

    List<Lease> all() {
        return List.copyOf(leases);
    }

    Set<IpAddress> addresses() {
        return leases.stream().map(Lease::address).collect(Collectors.toSet());
    }

    /// Records the addresses of containers that have just been detached.
    void remember(List<Container> containers) {
        if (!containers.isEmpty()) {
            containers.forEach(this::add);
            file.trySave(all());
        }
    }

    private void add(Container container) {
        IpAddress address = container.address();
        String owner = container.isUnnamed() ? "" : container.title();
        ContainerNetwork on = network.around(address);
        leases.removeIf(old -> old.address().equals(address));
        leases.removeIf(
                old -> old.owner().equals(owner) && network.around(old.address()).equals(on));
        leases.add(new Lease(address, owner));
        if (leases.size() > LIMIT) {
            leases.removeFirst();
        }
    }

    private static byte[] encode(List<Lease> leases) {
        ObjectNode all = JsonMapper.shared().createObjectNode();
        leases.forEach(it -> all.put(it.address().toString(), it.owner()));
        return JsonMapper.shared().writeValueAsBytes(all);
    }
}
