// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import warren.net.IpAddress;

/// A non-blocking cache of DNS lookups: an unknown name is resolved in the background, and later
/// calls get the result. Thread-safe.
final class EndpointNames {
    /// Long enough to keep queries rare, short enough to follow a host that moves.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Per name. Each address is probed, so a member must not be able to list thousands.
    private static final int MAX_ADDRESSES = 4;

    /// The size of the cache. A thousand members have four each at most.
    private static final int MAX_NAMES = 5000;

    private static final int RESOLVERS = 4;
    private static final int IDLE_SECONDS = 10;

    private record Entry(List<IpAddress> addresses, long lookupNanos) {}

    private final Map<String, Entry> known = new ConcurrentHashMap<>();
    private final Runnable onChange;

    /// Platform threads, because the system resolver blocks while a name server is silent. A few
    /// such lookups would pin all carriers of virtual threads.
    private final ThreadPoolExecutor resolvers;

    /// @param onChange called on any thread when a name's addresses have changed
    EndpointNames(Runnable onChange) {
        this.onChange = onChange;
        this.resolvers =
                new ThreadPoolExecutor(
                        RESOLVERS,
                        RESOLVERS,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name("resolve-", 0).daemon(true).factory());
        resolvers.allowCoreThreadTimeOut(true);
    }

    /// The name's last known addresses; empty until a lookup succeeds.
    List<IpAddress> addresses(String name, long nowNanos) {
        Entry entry = known.get(name);
        List<IpAddress> last = entry == null ? List.of() : entry.addresses();
        if (entry == null ? !isFull(nowNanos) : nowNanos - entry.lookupNanos() > KEEP_NANOS) {
            known.put(name, new Entry(last, nowNanos));
            resolvers.execute(() -> lookUp(name, last, nowNanos));
        }
        return last;
    }

    /// Evicts unused names first if the cache is full.
    private boolean isFull(long nowNanos) {
        if (known.size() >= MAX_NAMES) {
            known.values().removeIf(each -> nowNanos - each.lookupNanos() > 2 * KEEP_NANOS);
        }
        return known.size() >= MAX_NAMES;
    }

    private void lookUp(String name, List<IpAddress> last, long nowNanos) {
        try {
            List<IpAddress> found =
                    Arrays.stream(InetAddress.getAllByName(name))
                            .map(IpAddress::of)
                            .distinct()
                            .limit(MAX_ADDRESSES)
                            .toList();
            known.put(name, new Entry(found, nowNanos));
            if (!found.equals(last)) {
                onChange.run();
            }
        } catch (UnknownHostException _) {
            // Keep the last addresses, and retry in a minute.
        }
    }
}
