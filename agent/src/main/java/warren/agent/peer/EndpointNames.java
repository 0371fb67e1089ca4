// SPDX-License-Identifier: Apache-2.0
package warren.agent.peer;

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

/// Addresses of DNS names without waiting for them: an unknown name is looked up in the background,
/// and known to the next who asks. Thread-safe.
final class EndpointNames {
    /// Long enough to ask little, short enough to follow a host that moves.
    private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Of one name. Each is sent questions, so a member must not be able to name thousands.
    private static final int MAX_ADDRESSES = 4;

    /// Names to know at once. A thousand members have four each at most.
    private static final int MAX_NAMES = 5000;

    private static final int RESOLVERS = 4;
    private static final int IDLE_SECONDS = 10;

    private record Entry(List<IpAddress> addresses, long askedNanos) {}

    private final Map<String, Entry> known = new ConcurrentHashMap<>();
    private final Runnable onChange;

    /// The system's resolver blocks its thread for as long as a name server is silent: on virtual
    /// threads a few silent ones would stop all that runs on these.
    private final ThreadPoolExecutor resolvers;

    /// @param onChange called on any thread when a name has got other addresses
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

    /// What the name resolved to last; empty while that is not known.
    List<IpAddress> addresses(String name, long nowNanos) {
        Entry entry = known.get(name);
        List<IpAddress> last = entry == null ? List.of() : entry.addresses();
        if (entry == null ? !isFull(nowNanos) : nowNanos - entry.askedNanos() > KEEP_NANOS) {
            known.put(name, new Entry(last, nowNanos));
            resolvers.execute(() -> ask(name, last, nowNanos));
        }
        return last;
    }

    /// Forgets what nobody asks for any more where there is no room.
    private boolean isFull(long nowNanos) {
        if (known.size() >= MAX_NAMES) {
            known.values().removeIf(each -> nowNanos - each.askedNanos() > 2 * KEEP_NANOS);
        }
        return known.size() >= MAX_NAMES;
    }

    private void ask(String name, List<IpAddress> last, long nowNanos) {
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
            // What was known stays; the name is asked for again in a minute.
        }
    }
}
