// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.linux.route.Link;
import warren.linux.route.NewLink;
import warren.linux.route.Rtnetlink;
import warren.linux.wireguard.Wireguard;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;

/// A kernel WireGuard tunnel. It exists as long as its interface, whether or not an agent runs.
public final class KernelTunnel implements Tunnel {
    private static final Logger LOG = System.getLogger(KernelTunnel.class.getName());

    /// The tunnel's kind, as `ip link` shows it.
    private static final String KIND = "wireguard";

    /// For [#checkSupport()]. A leftover one carries Warren's alias, so the first pass removes it.
    private static final String TRIAL = "warren-trial";

    private final Rtnetlink rtnetlink;
    private volatile String interfaceName;

    /// Null until it is needed: opening it loads the kernel module.
    private @Nullable Wireguard wireguard;

    private KernelTunnel(String interfaceName, Rtnetlink rtnetlink, @Nullable Wireguard wireguard) {
        this.wireguard = wireguard;
        this.interfaceName = interfaceName;
        this.rtnetlink = rtnetlink;
    }

    /// In the network namespace of the calling thread. Changes nothing.
    public static KernelTunnel open(String interfaceName) throws IOException {
        return new KernelTunnel(interfaceName, Rtnetlink.open(), null);
    }

    /// Creates and deletes a trial tunnel, unless Warren already has one.
    ///
    /// @throws IOException if this kernel cannot create one
    public void checkSupport() throws IOException {
        wireguard();
        for (Link link : rtnetlink.links()) {
            if (KIND.equals(link.kind()) && Snapshot.isOurs(link)) {
                return;
            }
        }
        rtnetlink.linkDelete(
                rtnetlink.linkAdd(new NewLink.Wireguard(TRIAL, NodeNetwork.marked())).index());
    }

    @Override
    public String kind() {
        return "kernel";
    }

    @Override
    public boolean holdsEndpoints() {
        return false;
    }

    @Override
    public String interfaceName() {
        return interfaceName;
    }

    @Override
    public Tunnel forDevices() {
        return new KernelTunnel(NodeNetwork.DEVICE_LINK, rtnetlink, wireguard);
    }

    @Override
    public void use(String name) {
        interfaceName = name;
    }

    /// Creates the interface up, so that a port conflict is reported at once.
    @Override
    public Found ensure() throws IOException {
        if (ownLink() != null) {
            return Found.RUNNING;
        }
        Link other = rtnetlink.link(interfaceName);
        if (other != null
                && Snapshot.isOurs(other)) { // a userspace tunnel, which exits with its link
            rtnetlink.linkDelete(other.index());
        }
        rtnetlink.linkAdd(new NewLink.Wireguard(interfaceName, NodeNetwork.marked().withUp(true)));
        LOG.log(Level.INFO, "tunnel started interface={0} kind=kernel", interfaceName);
        return Found.STARTED;
    }

    /// The interface, or null if there is none of this kind.
    private @Nullable Link ownLink() throws IOException {
        Link link = rtnetlink.link(interfaceName);
        return link != null && KIND.equals(link.kind()) ? link : null;
    }

    @Override
    public InterfaceState state() throws IOException {
        requireLink();
        return wireguard().get(interfaceName);
    }

    @Override
    public void apply(InterfaceConfig change) throws IOException {
        requireLink();
        wireguard().set(interfaceName, change);
    }

    private void requireLink() throws IOException {
        if (ownLink() == null) {
            throw new IOException("the kernel has no WireGuard interface " + interfaceName);
        }
    }

    /// Ignores an interface that is not Warren's. Removes the peers first: with a thousand of them
    /// the kernel takes 15 s to delete the interface, and half a second this way.
    @Override
    public void remove() throws IOException {
        Link link = ownLink();
        if (link != null && Snapshot.isOurs(link)) {
            wireguard().set(interfaceName, InterfaceConfig.unchanged().replacingPeers());
            rtnetlink.linkDelete(link.index());
        }
    }

    private Wireguard wireguard() throws IOException {
        if (wireguard == null) {
            wireguard = Wireguard.open();
        }
        return wireguard;
    }
}
