// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.tunnel;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.control.Diagnosis;
import warren.net.InterfaceConfig;
import warren.net.InterfaceState;
import warren.net.KeyChange;
import warren.tunnel.uapi.TunnelCounters;

/// A WireGuard tunnel that outlives the agent. Confined to the reconcile loop.
///
/// | call     | no tunnel    | tunnel exists                       |
/// |----------|--------------|-------------------------------------|
/// | `ensure` | creates one  | keeps it, unless outdated           |
/// | `state`  | fails        | returns its configuration and peers |
/// | `apply`  | fails        | changes only the given fields       |
/// | `remove` | does nothing | deletes it and its interface        |
public interface Tunnel {
    /// `userspace` or `kernel`, as the API reports it.
    String kind();

    /// Whether a newly set endpoint stays in place while the peer briefly keeps sending from the
    /// previous one.
    boolean holdsEndpoints();

    /// The name of its interface. Called on any thread.
    String interfaceName();

    /// A second tunnel of the same kind, with the interface `NodeNetwork.DEVICE_LINK`. Starts
    /// nothing.
    Tunnel forDevices();

    /// Uses another interface name from the next [#ensure()] on.
    void use(String interfaceName);

    /// Whether [#ensure()] has started a tunnel that is not ready yet. Called on any thread.
    default boolean isStarting() {
        return false;
    }

    /// Whether an outdated tunnel is being replaced, so that [#ensure()] should be called soon.
    default boolean isReplacing() {
        return false;
    }

    /// Why the tunnel still runs an earlier build; null if it does not. Called on any thread.
    default @Nullable Diagnosis replacementProblem() {
        return null;
    }

    /// What [#ensure()] found.
    enum Found {
        RUNNING,
        STARTED
    }

    /// Starts the tunnel unless it runs. Afterwards its interface exists and is marked as Warren's.
    /// The caller must first check that no other program's interface has the name.
    ///
    /// @throws IOException also if the tunnel needs more time: call again
    Found ensure() throws IOException;

    InterfaceState state() throws IOException;

    /// Applies a change; see [InterfaceConfig] for the meaning of absent fields.
    void apply(InterfaceConfig change) throws IOException;

    /// Changes keys and keeps the sessions.
    ///
    /// @return false if the tunnel cannot do that; [#apply] has to replace the keys then
    default boolean rotate(KeyChange change) {
        return false;
    }

    void remove() throws IOException;

    /// Null if the tunnel does not report any. Called on any thread.
    default @Nullable TunnelCounters counters() {
        return null;
    }
}
