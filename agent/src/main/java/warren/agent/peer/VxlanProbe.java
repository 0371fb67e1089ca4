// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import warren.agent.kernel.VxlanDevice;
import warren.net.Endpoint;
import warren.net.IpAddress;

/// Tests whether VXLAN reaches one peer, by probes of a useful size to its port. A firewall there
/// would drop all container traffic, and VXLAN itself would not notice. Pure: time is a parameter.
final class VxlanProbe {
    /// The VXLAN and Ethernet headers between the UDP header and a container's packet.
    static final int HEADERS = 22;

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The period until the first reply or the timeout.
    private static final long FIRST_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Three replies may be lost.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(16);

    private final IpAddress address;
    private long dueNanos;
    private long counter = -1;

    /// The last reply; before the first, the start.
    private long heardNanos;

    private boolean answered;

    VxlanProbe(IpAddress address, long startNanos) {
        this.address = address;
        this.dueNanos = startNanos;
        this.heardNanos = startNanos;
    }

    IpAddress address() {
        return address;
    }

    long dueNanos() {
        return dueNanos;
    }

    /// @param send sends a probe and returns its counter
    void run(ToLongFunction<Endpoint> send, long nowNanos) {
        if (dueNanos - nowNanos <= 0) {
            dueNanos = nowNanos + ((answered || isBlocked(nowNanos)) ? PERIOD_NANOS : FIRST_NANOS);
            counter = send.applyAsLong(Endpoint.of(address, VxlanDevice.PORT));
        }
    }

    /// Returns whether the reply has opened the path.
    boolean answered(long replyCounter, long nowNanos) {
        if (counter < 0 || replyCounter != counter) {
            return false;
        }
        boolean opened = !isOpen(nowNanos);
        counter = -1;
        answered = true;
        heardNanos = nowNanos;
        return opened;
    }

    boolean isOpen(long nowNanos) {
        return answered && !isBlocked(nowNanos);
    }

    boolean isBlocked(long nowNanos) {
        return nowNanos - heardNanos > TIMEOUT_NANOS;
    }
}
