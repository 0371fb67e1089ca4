// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.kernel.Change;
import warren.agent.machine.kernel.Kernel;
import warren.agent.machine.kernel.NodeNetwork;
import warren.agent.machine.kernel.Snapshot;
import warren.control.Diagnosis;
import warren.control.ProblemException;
import warren.control.text.ShellText;
import warren.linux.route.Link;
import warren.net.InterfaceState;
import warren.net.PrivateKey;

/// Marks the tunnel's network interface as Warren's, and refuses to take over another program's
/// interface. Confined to the reconcile loop.
public record TunnelLink(Tunnel tunnel, Kernel kernel) {
    private static final Logger LOG = System.getLogger(TunnelLink.class.getName());

    /// The link kinds of the userspace tunnel and of the kernel tunnel; see [Tunnel#kind()].
    private static final List<String> TUNNEL_KINDS = List.of("tun", "wireguard");

    /// Fails if another program's interface has the tunnel's name.
    public void prepare(Snapshot snapshot, PrivateKey privateKey) throws IOException {
        Link before = snapshot.link(tunnel.interfaceName());
        if (before != null
                && !Snapshot.isOurs(before)
                && !tunnel.isStarting()
                && !holdsOurKey(privateKey)) {
            throw new ProblemException(nameTaken(before.name()), null);
        }
    }

    /// Marks the running tunnel's interface as Warren's and returns it.
    public Link mark(Snapshot snapshot, Tunnel.Found found) throws IOException {
        String name = tunnel.interfaceName();
        Link before = snapshot.link(name);
        if (before != null && found == Tunnel.Found.RUNNING && Snapshot.isOurs(before)) {
            return before;
        }
        Link link = kernel.snapshot().link(name);
        if (link == null) {
            throw new IOException(
                    "interface " + name + " is missing although its device is running");
        }
        if (!Snapshot.isOurs(link)) {
            kernel.apply(new Change.SetLink(link.index(), NodeNetwork.marked()));
        }
        return link;
    }

    /// Removes Warren's tunnel interfaces whose names are no longer in use, as after the
    /// `interface` setting was changed. Deleting an interface stops its WireGuard tunnel.
    public void removeFormer(Snapshot snapshot) throws IOException {
        for (Link link : snapshot.links()) {
            boolean former =
                    Snapshot.isOurs(link)
                            && TUNNEL_KINDS.contains(String.valueOf(link.kind()))
                            && !link.name().equals(tunnel.interfaceName())
                            && !link.name().equals(NodeNetwork.DEVICE_LINK);
            if (former) {
                kernel.apply(new Change.DeleteLink(link.index()));
                LOG.log(Level.INFO, "former tunnel removed interface={0}", link.name());
            }
        }
    }

    private boolean holdsOurKey(PrivateKey privateKey) {
        try {
            InterfaceState state = tunnel.state();
            boolean ours = Objects.equals(privateKey, state.privateKey());
            state.destroy();
            return ours;
        } catch (IOException _) {
            // No WireGuard tunnel responds under this name, so the interface is not Warren's.
            return false;
        }
    }

    static Diagnosis nameTaken(String name) {
        return ProblemCode.INTERFACE_IN_USE
                .of("interface " + name + " already exists and is not Warren's")
                .fix("restart the agent, which then uses another name", "systemctl restart warren")
                .fix(
                        "if nothing needs the interface, remove it",
                        "ip link delete dev " + ShellText.quote(name));
    }
}
