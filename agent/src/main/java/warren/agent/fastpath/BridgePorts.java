// SPDX-License-Identifier: Apache-2.0
package warren.agent.fastpath;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import warren.agent.kernel.Snapshot;
import warren.linux.bpf.BpfMap;
import warren.linux.route.Link;
import warren.linux.route.MacAddress;
import warren.linux.route.Neighbour;
import warren.linux.route.Rtnetlink;

/// The ports on which the program takes VXLAN packets before their bridge does. With
/// `br_netfilter`, which Docker loads, the bridge would pass each packet through the ruleset and
/// conntrack first. The bridge's own program handles all other ports, so this table affects only
/// speed. Confined to the reconcile loop.
public final class BridgePorts {
    /// As `bridge_ports` in the program.
    private static final int CAPACITY = 16;

    private record Bridge(int link, MacAddress mac) {
        /// As `struct bridge` in the program: the address is followed by two bytes of padding.
        byte[] encode() {
            return ByteBuffer.allocate(12).put(key(link)).putLong(mac.bits() << 16).array();
        }
    }

    private final BpfMap map;
    private final Rtnetlink links;
    private final Map<Integer, Bridge> installed = new HashMap<>();

    BridgePorts(BpfMap map, Rtnetlink links) {
        this.map = map;
        this.links = links;
    }

    /// Fills the table with the ports that lead to these peers, and returns the ports' indices.
    public Set<Integer> update(
            Collection<Destination.Lan> peers, Snapshot snapshot, Filters filters)
            throws IOException {
        Map<Integer, Bridge> wanted = find(peers, snapshot, filters);
        for (int port : List.copyOf(installed.keySet())) {
            if (!wanted.containsKey(port)) {
                map.delete(key(port));
                installed.remove(port);
            }
        }
        for (Map.Entry<Integer, Bridge> entry : wanted.entrySet()) {
            Bridge bridge = entry.getValue();
            if (!bridge.equals(installed.get(entry.getKey()))) {
                map.put(key(entry.getKey()), bridge.encode());
                installed.put(entry.getKey(), bridge);
            }
        }
        return wanted.keySet();
    }

    private Map<Integer, Bridge> find(
            Collection<Destination.Lan> peers, Snapshot snapshot, Filters filters)
            throws IOException {
        Set<List<?>> nextHops =
                peers.stream()
                        .filter(Destination.Lan::bridged)
                        .map(lan -> List.of(lan.link(), lan.nextHop()))
                        .collect(Collectors.toSet());
        Map<Integer, Bridge> found = new HashMap<>();
        for (Neighbour each : nextHops.isEmpty() ? List.<Neighbour>of() : links.neighbours()) {
            MacAddress mac = each.linkAddress();
            if (mac == null || !nextHops.contains(List.of(each.link(), each.address()))) {
                continue;
            }
            Link bridge = snapshot.link(each.link());
            Link port = snapshot.link(links.bridgePort(each.link(), mac));
            if (bridge != null
                    && bridge.address() != null
                    && port != null
                    && port.master() == bridge.index()
                    && !"tun".equals(port.kind()) // libvirt and Proxmox add qdiscs of their own
                    && !filters.hasForeignIngress(port.index())
                    && found.size() < CAPACITY) {
                found.put(port.index(), new Bridge(bridge.index(), bridge.address()));
            }
        }
        return found;
    }

    private static byte[] key(int link) {
        return ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(link).array();
    }
}
