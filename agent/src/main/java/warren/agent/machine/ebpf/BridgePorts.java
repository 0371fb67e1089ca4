// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.ebpf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.bpf.BpfMap;
import warren.linux.route.Link;
import warren.linux.route.MacAddress;
import warren.linux.route.Neighbour;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;

/// The ports on which the program takes VXLAN packets before their bridge does. With
/// `br_netfilter`, which Docker loads, the bridge would pass each packet through the ruleset and
/// conntrack first. The bridge's own program handles the packets of all other ports. Confined to
/// the reconcile loop.
public final class BridgePorts {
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
        record NextHop(int link, IpAddress address) {}
        Set<NextHop> nextHops =
                peers.stream()
                        .filter(Destination.Lan::bridged)
                        .map(lan -> new NextHop(lan.link(), lan.nextHop()))
                        .collect(Collectors.toSet());
        Map<Integer, Bridge> found = new HashMap<>();
        Set<Integer> examined = new HashSet<>();
        for (Neighbour each : nextHops.isEmpty() ? List.<Neighbour>of() : links.neighbours()) {
            MacAddress mac = each.linkAddress();
            if (mac == null || !nextHops.contains(new NextHop(each.link(), each.address()))) {
                continue;
            }
            Link bridge = snapshot.link(each.link());
            if (bridge == null || !"bridge".equals(bridge.kind()) || bridge.address() == null) {
                continue;
            }
            Link port = snapshot.link(links.bridgePort(each.link(), mac));
            if (port != null
                    && port.master() == bridge.index()
                    && examined.add(port.index())
                    && !leadsToGuest(port, snapshot)
                    && !filters.hasForeignIngress(port.index())
                    && found.size() < map.capacity()) {
                found.put(port.index(), new Bridge(bridge.index(), bridge.address()));
            }
        }
        return found;
    }

    /// libvirt, Proxmox and Incus add their own qdiscs to the ports of guests, and prevent spoofing
    /// with rules that the program would bypass. A veth that is the only port is the uplink of a
    /// host that is itself a container.
    private static boolean leadsToGuest(Link port, Snapshot snapshot) {
        long ports = snapshot.links().stream().filter(it -> it.master() == port.master()).count();
        return "tun".equals(port.kind()) || ("veth".equals(port.kind()) && ports > 1);
    }

    private static byte[] key(int link) {
        return FastPath.littleEndian(4).putInt(link).array();
    }
}
