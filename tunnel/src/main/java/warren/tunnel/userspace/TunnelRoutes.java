// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.userspace;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import warren.linux.route.Route;
import warren.linux.route.Rtnetlink;
import warren.net.IpAddress;

/// Determines which addresses this host reaches through the tunnel itself. The tunnel must not send
/// its own datagrams there: they would loop and be encrypted again, larger each time.
///
/// It asks the kernel, with the mark of the tunnel's sockets. Allowed IPs alone are not enough: a
/// peer that routes to the whole Internet has its own endpoint among them. Results are cached until
/// routes change. Thread-safe.
final class TunnelRoutes implements Predicate<IpAddress>, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TunnelRoutes.class.getName());

    /// Several times the peers of a large cluster; if the cache grows beyond this, it is cleared.
    private static final int ANSWERS_MAX = 16_384;

    private final @Nullable Rtnetlink rtnetlink;
    private final int index;
    private final Map<IpAddress, Boolean> answers = new ConcurrentHashMap<>();
    private volatile int mark;

    private TunnelRoutes(@Nullable Rtnetlink rtnetlink, int index) {
        this.rtnetlink = rtnetlink;
        this.index = index;
    }

    /// Uses the calling thread's network namespace, which must be that of the sockets.
    ///
    /// @param index of the tunnel's interface. Once that was moved to another namespace, no route
    ///     here leads to it, whatever interface has its name by then
    static TunnelRoutes open(int index) {
        try {
            return new TunnelRoutes(Rtnetlink.open(), index);
        } catch (IOException e) {
            warn(e);
            return new TunnelRoutes(null, index);
        }
    }

    @Override
    public boolean test(IpAddress address) {
        Boolean known = answers.get(address);
        if (known != null) {
            return known;
        }
        if (answers.size() >= ANSWERS_MAX) {
            answers.clear();
        }
        boolean answer = ask(address);
        answers.put(address, answer);
        return answer;
    }

    /// Call it when routes, rules or addresses have changed.
    void forget() {
        answers.clear();
    }

    void mark(int next) {
        mark = next;
        forget();
    }

    private boolean ask(IpAddress address) {
        if (rtnetlink == null || index == 0) {
            return false;
        }
        try {
            Route route = rtnetlink.routeTo(address, mark);
            if (route == null) {
                return false;
            }
            return route.type() == Route.Type.LOCAL
                    ? isOwn(address, rtnetlink)
                    : route.link() == index;
        } catch (IOException e) {
            warn(e);
            return false;
        }
    }

    private boolean isOwn(IpAddress address, Rtnetlink rtnetlink) throws IOException {
        return rtnetlink.addresses().stream()
                .filter(assigned -> assigned.link() == index)
                .anyMatch(assigned -> assigned.address().equals(address));
    }

    private static void warn(IOException e) {
        LOG.log(
                System.Logger.Level.WARNING,
                "Cannot check whether an endpoint is routed through the tunnel: {0}",
                e.getMessage());
    }

    @Override
    public void close() {
        if (rtnetlink != null) {
            rtnetlink.close();
        }
    }
}
