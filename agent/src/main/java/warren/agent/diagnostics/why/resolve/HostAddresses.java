// SPDX-License-Identifier: Apache-2.0
package warren.agent.diagnostics.why.resolve;

import java.io.IOException;
import warren.agent.machine.host.Host;
import warren.agent.machine.kernel.HostNetwork;
import warren.agent.machine.kernel.Kernel;
import warren.net.IpAddress;

/// Recognises this host's addresses outside the overlay network.
public final class HostAddresses {
    private HostAddresses() {}

    /// False for the address of an engine's bridge, and if the kernel cannot be read.
    public static boolean isOnUnderlay(Host host, IpAddress address) {
        try (Kernel kernel = host.openKernel()) {
            return new HostNetwork(kernel.snapshot()).ownAddresses().contains(address);
        } catch (IOException _) {
            return false;
        }
    }
}
