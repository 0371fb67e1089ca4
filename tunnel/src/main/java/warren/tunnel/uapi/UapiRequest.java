// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.uapi;

import java.util.List;
import warren.net.KeyChange;

/// A complete request from a UAPI connection. Immutable.
sealed interface UapiRequest {
    record Set(List<UapiLine> lines) implements UapiRequest {}

    record Rotate(KeyChange change) implements UapiRequest {}

    /// An invalid request. It changes nothing and is answered with a positive `errno`.
    ///
    /// @param last whether to end the connection, because the next request cannot be found
    record Refused(int errno, boolean last) implements UapiRequest {}

    enum Simple implements UapiRequest {
        GET,
        COUNTERS,
        /// The end of the connection, or a first line that is not an operation: close without a
        /// response, like `wireguard-go`.
        HANG_UP
    }
}
