// SPDX-License-Identifier: Apache-2.0
package warren.agent.container;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import warren.agent.store.NodeFiles;
import warren.agent.store.StateDirectory;
import warren.cluster.node.ContainerNetwork;
import warren.cluster.node.OverlayNetwork;
import warren.net.IpAddress;

/// `leases.json`: the most recent leases, oldest first. They are only hints, so a failure to read
/// or write them stops nothing. Confined to the reconcile loop.
final class Leases {
    private static final Logger LOG = System.getLogger(Leases.class.getName());
    private static final int LIMIT = 1024;

    private final StateDirectory directory;
    private final OverlayNetwork network;
    private final List<Lease> leases = new ArrayList<>();

    Leases(StateDirectory directory, OverlayNetwork network) {
        this.directory = directory;
        this.network = network;
        try {
            byte[] saved = directory.read(NodeFiles.LEASES);
            if (saved != null) {
                for (var each : JsonMapper.shared().readTree(saved).properties()) {
                    IpAddress address = IpAddress.parse(each.getKey());
                    leases.add(new Lease(address, each.getValue().stringValue("")));
                }
            }
        } catch (IOException | JacksonException | IllegalArgumentException e) {
            LOG.log(Level.WARNING, "cannot read address leases reason={0}", e.getMessage());
        }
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
            save();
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

    private void save() {
        Map<String, String> json = new LinkedHashMap<>();
        leases.forEach(lease -> json.put(lease.address().toString(), lease.owner()));
        try {
            directory.write(NodeFiles.LEASES, JsonMapper.shared().writeValueAsBytes(json));
        } catch (IOException e) {
            LOG.log(Level.WARNING, "cannot save address leases reason={0}", e.getMessage());
        }
    }
}
