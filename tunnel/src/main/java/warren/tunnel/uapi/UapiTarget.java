// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.util.List;
import org.jspecify.annotations.Nullable;
import warren.linux.errno.Errno;
import warren.net.InterfaceState;
import warren.net.KeyChange;

/// A tunnel behind a UAPI socket. Implementations are thread-safe.
public interface UapiTarget {
    /// A copy of the tunnel's state, whose keys the caller destroys.
    InterfaceState state();

    /// Applies the lines of one request in order. The caller wipes the keys in them.
    ///
    /// @return 0, or the positive error number if the operating system refused a line; the lines
    ///     before it have been applied then
    int apply(List<UapiLine> lines);

    /// Changes keys and keeps sessions. The caller wipes the private key.
    ///
    /// @return 0, or a positive error number
    default int rotate(KeyChange change) {
        return Errno.EINVAL;
    }

    /// Null if the tunnel has none.
    default @Nullable TunnelCounters counters() {
        return null;
    }
}
