// SPDX-License-Identifier: Apache-2.0
package warren.cluster.probe;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Finds the MTU of one path and follows its changes. Chooses the sizes of probes, and is told
/// which of them were answered. A size is that of the whole IP packet.
///
/// Probes are sent in rounds. Each round ends with the smallest possible probe. If the smallest
/// probe is answered and a larger probe is not, the larger probe exceeded the path MTU. If nothing
/// is answered, nothing is learnt. So a slow or broken path, or a busy peer, is not mistaken for a
/// small MTU.
public final class MtuSearch {
    /// Every IPv6 path carries packets of this size: RFC 8200 section 5. Smaller MTUs are not
    /// searched for.
    static final int MIN_MTU = 1280;

    /// The size that stands for the smallest possible probe.
    public static final int SMALL = 0;

    /// The MTUs of Ethernet, PPPoE and common tunnels. Most paths have one of these.
    private static final List<Integer> COMMON_MTUS = List.of(1500, 1492, 1480, 1420, 1400);

    /// A round divides the remaining range into this many parts.
    private static final int PARTS = 8;

    /// How often in a row the current size must fail before a new search. If 5 % of all packets are
    /// lost, this happens by chance every few hours; the search then finds the same size again.
    private static final int MAX_LOSSES = 3;

    /// How long to wait for the reply to the smallest probe. Once that reply has arrived, the
    /// larger probes have [#GRACE_NANOS] left to be answered.
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// How often to check whether the MTU has grown.
    private static final long GROWTH_NANOS = TimeUnit.MINUTES.toNanos(2);

    private int ceiling;
    private int mtu;

    /// The bounds of the search: a packet of size `low` fits the path, and a packet of size `high`
    /// does not. The search ends when no size lies between the bounds.
    private int low;
    private int high;

    private boolean probing;
    private final NavigableSet<Integer> unanswered = new TreeSet<>();
    private int best;
    private int losses;
    private long dueNanos;
    private long growthNanos;

    /// Call [#ceiling] before anything else.
    public MtuSearch() {}

    /// Returns the MTU, or 0 if it is not known yet.
    public int mtu() {
        return mtu;
    }

    /// When to call [#next] again.
    public long dueNanos() {
        return dueNanos;
    }

    /// Sets the MTU of the path's first link. If it has changed, the search starts again.
    public void ceiling(int size, long nowNanos) {
        if (Math.max(size, MIN_MTU) == ceiling) {
            return;
        }
        ceiling = Math.max(size, MIN_MTU);
        mtu = Math.min(mtu, ceiling);
        low = 0;
        high = 0;
        probing = false;
        losses = 0;
        dueNanos = nowNanos;
        growthNanos = nowNanos;
    }

    /// Notes that a probe of the current round was answered.
    public void answered(int size, long nowNanos) {
        if (!probing || !unanswered.remove(size)) {
            return;
        }
        best = Math.max(best, size);
        if (unanswered.isEmpty() || unanswered.last() < best) {
            dueNanos = nowNanos;
        } else if (size == SMALL) {
            dueNanos = nowNanos + GRACE_NANOS;
        }
    }

    /// Returns the sizes to probe now, in this order. There are none before [#dueNanos], nor when
    /// the MTU has just been found or confirmed.
    ///
    /// @param pauseNanos the time until the MTU is confirmed again
    public List<Integer> next(long nowNanos, long pauseNanos) {
        if (dueNanos - nowNanos > 0) {
            return List.of();
        }
        if (probing) {
            probing = false;
            if (!finishRound(nowNanos)) {
                dueNanos = nowNanos + pauseNanos;
                return List.of();
            }
        } else if (mtu > 0 && mtu < ceiling && growthNanos - nowNanos <= 0) {
            search(mtu, ceiling, nowNanos);
        }
        return startRound(nowNanos);
    }

    private void search(int passing, int largest, long nowNanos) {
        low = passing;
        high = largest + 1;
        growthNanos = nowNanos + GROWTH_NANOS;
    }

    private boolean isSearching() {
        return high - low > 1;
    }

    /// Evaluates the finished round. Returns whether to start another at once.
    private boolean finishRound(long nowNanos) {
        if (best == 0 && unanswered.contains(SMALL)) {
            return false; // the peer does not answer
        }
        if (isSearching()) {
            Integer refused = unanswered.higher(Math.max(low, best));
            high = refused == null ? high : refused;
            low = Math.max(low, best);
        } else if (best > 0) {
            low = best;
            high = best + 1;
        } else if (++losses < MAX_LOSSES) {
            return true;
        } else {
            search(MIN_MTU, inUse(), nowNanos);
        }
        if (isSearching()) {
            return true;
        }
        mtu = low;
        losses = 0;
        return false;
    }

    private int inUse() {
        return mtu == 0 ? ceiling : mtu;
    }

    private List<Integer> startRound(long nowNanos) {
        probing = true;
        dueNanos = nowNanos + TIMEOUT_NANOS;
        best = 0;
        unanswered.clear();
        unanswered.add(SMALL);
        if (!isSearching()) {
            unanswered.add(inUse());
            return List.copyOf(unanswered.descendingSet());
        }
        COMMON_MTUS.stream().filter(size -> low < size && size < high).forEach(unanswered::add);
        int step = unanswered.size() > 1 ? high - low : Math.max(1, (high - low) / PARTS);
        for (int size = high - 1; size > low; size -= step) {
            unanswered.add(size);
        }
        List<Integer> twice = new ArrayList<>(unanswered.descendingSet()); // one may be lost
        twice.addAll(unanswered.descendingSet());
        return twice;
    }
}
