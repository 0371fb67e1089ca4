// SPDX-License-Identifier: Apache-2.0
package warren.agent.tunnel;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.control.Finding;
import warren.net.DeviceConfig;
import warren.net.DeviceState;
import warren.net.KeyChange;
import warren.tunnel.uapi.TunnelCounters;

/// A WireGuard device that outlives the agent. Confined to the reconcile loop.
///
/// | call     | no device           | device there                                   |
/// |----------|---------------------|------------------------------------------------|
/// | `ensure` | makes one           | leaves it, unless outdated                     |
/// | `state`  | fails               | what it has                                    |
/// | `apply`  | fails               | changes what is said, leaves the rest          |
/// | `remove` | nothing             | takes it away, with its interface              |
public interface Tunnel {
    /// `userspace` or `kernel`, the words of the API.
    String kind();

    /// Whether an endpoint that is set stays, although the peer still sends from the one before for
    /// a moment.
    boolean holdsEndpoints();

    /// The name of its interface. Called on any thread.
    String interfaceName();

    /// Has the device under another name from the next [#ensure()] on.
    void use(String interfaceName);

    /// Whether [#ensure()] has begun to make the device, and it is not ready yet. Called on any
    /// thread.
    boolean isStarting();

    /// Whether an outdated device is being replaced, so that [#ensure()] should be called soon.
    default boolean isReplacing() {
        return false;
    }

    /// Why the device still runs an earlier build; null if it does not. Called on any thread.
    default @Nullable Finding replacementProblem() {
        return null;
    }

    /// What [#ensure()] found.
    enum Found {
        RUNNING,
        STARTED
    }

    /// Makes the device where it does not run; its interface exists afterwards, and is marked as
    /// Warren's. Never touches an interface that is not Warren's: whether it is, is the caller's to
    /// find out before.
    ///
    /// @throws IOException also where the device needs more time: call again
    Found ensure() throws IOException;

    DeviceState state() throws IOException;

    /// Applies a change; see [DeviceConfig] for what absent means.
    void apply(DeviceConfig change) throws IOException;

    /// Changes keys and keeps the sessions.
    ///
    /// @return false if the device cannot do that; [#apply] has to replace the keys then
    default boolean rotate(KeyChange change) {
        return false;
    }

    void remove() throws IOException;

    /// Null if the device does not report any. Called on any thread.
    default @Nullable TunnelCounters counters() {
        return null;
    }
}
