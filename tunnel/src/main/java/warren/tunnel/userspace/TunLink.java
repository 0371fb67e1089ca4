// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import warren.linux.errno.Errno;
import warren.linux.errno.ErrnoException;
import warren.linux.tun.Tun;

/// The state of the tunnel's interface: whether it is up, and its MTU. One thread at a time
/// refreshes it; all threads read the MTU.
///
/// An interface that was moved into another network namespace cannot be queried from here. It then
/// counts as up, with its last MTU: packets come out of it only while it is up, and responding for
/// one that is down does no harm.
final class TunLink {
    private final Tun tun;
    private final Shutdown shutdown;
    private volatile int mtu;

    /// Sets the MTU of a new interface, unless it was moved: then the process that moved it does.
    TunLink(Tun tun, Shutdown shutdown) throws ErrnoException {
        this.tun = tun;
        this.shutdown = shutdown;
        this.mtu = TunnelOptions.DEFAULT_MTU;
        try {
            tun.mtu(mtu);
        } catch (ErrnoException e) {
            if (!isMoved(e)) {
                throw e;
            }
        }
    }

    /// The interface's index in this namespace, as in the kernel's messages; 0 if the interface was
    /// moved. No interface has index 0.
    int index() throws ErrnoException {
        try {
            return tun.index();
        } catch (ErrnoException e) {
            if (!isMoved(e)) {
                throw e;
            }
            return 0;
        }
    }

    int mtu() {
        return mtu;
    }

    /// Asks the kernel.
    ///
    /// @return whether the interface is up
    boolean refresh() {
        try {
            boolean up = tun.isUp();
            mtu = tun.mtu();
            return up;
        } catch (ErrnoException e) {
            if (isMoved(e)) {
                return true;
            }
            shutdown.because(Shutdown.Reason.INTERFACE_DELETED);
            return false;
        }
    }

    private boolean isMoved(ErrnoException e) {
        return e.errno() == Errno.ENODEV && exists();
    }

    /// Whether the descriptor still has an interface, in any namespace.
    private boolean exists() {
        try {
            return !tun.name().isEmpty();
        } catch (ErrnoException _) { // EBADFD: the interface was deleted
            return false;
        }
    }
}
