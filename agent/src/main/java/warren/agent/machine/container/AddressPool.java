// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.container;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;
import warren.net.IpPrefix;

/// Hands out this node's overlay addresses to engines and devices. Thread-safe.
public interface AddressPool {
    /// Reserves an address until [#release]. Blocks if a new claim must spread first.
    ///
    /// @param wanted see [Containers#hold]
    IpAddress reserve(String key, @Nullable IpPrefix wanted) throws IOException;

    /// Releases the key's address, and deletes its link if it has a link.
    void release(String key) throws IOException;
}
