// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Link;
import warren.linux.route.MacAddress;
import warren.linux.route.NewLink;
import warren.net.IpAddress;
import warren.net.IpPrefix;
import warren.net.port.FixedPorts;

/// The link that sends containers' packets unencrypted to peers on trusted subnets. Its VNI and
/// MAC addresses are computed from node addresses, so nodes need not exchange them.
public final class VxlanInterface {
    /// Starts like the names of containers' links, so that the rules of `HostFirewall` cover it.
    public static final String NAME = "wrvx";

    public static final int PORT = FixedPorts.VXLAN;

    private VxlanInterface() {}

    /// Creates the link if it is missing or belonged to an earlier node.
    ///
    /// @param nodes the prefix of all node addresses
    /// @param node this node's own
    public static void ensure(Kernel kernel, Snapshot snapshot, IpPrefix nodes, IpAddress node)
            throws IOException {
        Link present = find(snapshot);
        if (present != null && mac(node).equals(present.address())) {
            return;
        }
        if (present != null) {
            kernel.apply(new Change.DeleteLink(present.index()));
        }
        var settings = NodeNetwork.marked().withAddress(mac(node)).withUp(true);
        kernel.apply(
                new Change.AddLink(new NewLink.Vxlan(NAME, settings, vni(nodes), PORT, null, 0)));
    }

    static @Nullable Link find(Snapshot snapshot) {
        Link link = snapshot.link(NAME);
        return link != null && Snapshot.isOurs(link) ? link : null;
    }

    /// The last bits of the cluster id, so that clusters on one LAN are separate.
    public static int vni(IpPrefix nodes) {
        return (int) (nodes.address().high() >>> 16) & 0xffffff;
    }

    /// The last bits of the node address, marked as locally administered.
    public static MacAddress mac(IpAddress node) {
        return new MacAddress((node.low() & 0xfcff_ffff_ffffL) | 0x0200_0000_0000L);
    }
}
