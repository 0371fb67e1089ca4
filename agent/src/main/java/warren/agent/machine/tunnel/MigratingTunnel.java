// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.KeyChange;
import warren.tunnel.uapi.TunnelCounters;

/// A tunnel that replaces one of another kind, as when the kernel or the configuration has changed
/// since the agent last ran. It takes over the key, the port, and the peers with their last
/// endpoints. Sessions cannot be copied, so it starts a handshake at once with each peer that had
/// one.
public final class MigratingTunnel implements Tunnel {
    private static final Logger LOG = System.getLogger(MigratingTunnel.class.getName());

    private final Tunnel chosen;
    private final Tunnel former;

    /// Whether the former kind is known to have no tunnel.
    private boolean inspected;

    /// The former tunnel's state, until the new tunnel has it.
    private @Nullable InterfaceState savedState;

    /// @param chosen the tunnel from now on
    /// @param former a tunnel of another kind, with the same interface
    public MigratingTunnel(Tunnel chosen, Tunnel former) {
        this.chosen = chosen;
        this.former = former;
    }

    @Override
    public String kind() {
        return chosen.kind();
    }

    @Override
    public boolean holdsEndpoints() {
        return chosen.holdsEndpoints();
    }

    @Override
    public String interfaceName() {
        return chosen.interfaceName();
    }

    @Override
    public Tunnel forDevices() {
        return new MigratingTunnel(chosen.forDevices(), former.forDevices());
    }

    @Override
    public void use(String interfaceName) {
        chosen.use(interfaceName);
        former.use(interfaceName);
        inspected = false;
    }

    @Override
    public boolean isStarting() {
        return chosen.isStarting();
    }

    @Override
    public boolean isReplacing() {
        return chosen.isReplacing();
    }

    @Override
    public @Nullable Diagnosis replacementProblem() {
        return chosen.replacementProblem();
    }

    @Override
    public Found ensure() throws IOException {
        if (!inspected) {
            saveFormer();
            inspected = true;
        }
        Found found = chosen.ensure();
        if (savedState != null) {
            InterfaceTransfer.restore(savedState, chosen);
            savedState.destroy();
            savedState = null;
        }
        return found;
    }

    private void saveFormer() throws IOException {
        InterfaceState state;
        try {
            state = former.state();
        } catch (IOException _) { // there is no such tunnel, as nearly always
            return;
        }
        former.remove();
        savedState = state;
        LOG.log(
                Level.INFO,
                "migrating tunnel interface={0} from={1} to={2} peers={3}",
                interfaceName(),
                former.kind(),
                kind(),
                state.peers().size());
    }

    @Override
    public @Nullable TunnelCounters counters() {
        return chosen.counters();
    }

    @Override
    public InterfaceState state() throws IOException {
        return chosen.state();
    }

    @Override
    public void apply(InterfaceConfig change) throws IOException {
        chosen.apply(change);
    }

    @Override
    public boolean rotate(KeyChange change) {
        return chosen.rotate(change);
    }

    @Override
    public void remove() throws IOException {
        former.remove();
        chosen.remove();
    }
}
