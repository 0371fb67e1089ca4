// SPDX-License-Identifier: Apache-2.0
package warren.linux.netlink;

import java.io.IOException;
import warren.linux.errno.Errno;

/// A netlink request that the kernel rejected: the request, the errno, and the kernel's own
/// explanation if it gave one. Immutable.
public final class NetlinkException extends IOException {
    private static final long serialVersionUID = 1;

    private final int errno;

    /// @param operation the request and its target, such as `route replace 10.100.0.0/16 dev wg0`
    /// @param errno positive
    /// @param kernelText from extended acknowledgement, or empty
    public NetlinkException(String operation, int errno, String kernelText) {
        super(
                operation
                        + ": "
                        + Errno.describe(errno)
                        + (kernelText.isEmpty() ? "" : ": " + kernelText));

        this.errno = errno;
    }

    public int errno() {
        return errno;
    }
}
