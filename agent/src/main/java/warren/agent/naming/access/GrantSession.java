// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.access;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import warren.cluster.node.NamedAddress;
import warren.net.IpAddress;

/// The grants that this node holds from one issuer, and the request that is under way. Time is a
/// parameter. Confined to the reconcile loop.
final class GrantSession {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LAST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// What the next ruleset admits.
    private final Set<NamedAddress> admitted;

    /// Those, and what the loaded ruleset or the saved file may still admit.
    private final Set<NamedAddress> inUse;

    /// At most what the issuer has saved; null if that is unknown.
    private @Nullable Set<NamedAddress> issued;

    private GrantMessage.@Nullable Request last;
    private boolean answered;
    private long token;
    private long instance;
    private long pauseNanos;
    private long sentNanos;

    GrantSession(Set<NamedAddress> saved) {
        this.admitted = new HashSet<>(saved);
        this.inUse = new HashSet<>(saved);
    }

    Set<NamedAddress> admitted() {
        return Set.copyOf(admitted);
    }

    void retain(Predicate<NamedAddress> valid) {
        admitted.removeIf(valid.negate());
    }

    /// Notes that the ruleset and the file admit only [#admitted].
    void committed() {
        inUse.retainAll(admitted);
    }

    /// The request to send now; null if none is due.
    ///
    /// @param listed the issuer's names that rules mention, according to gossip
    /// @param issuerInstance changes when its agent restarts, perhaps without its file
    GrantMessage.@Nullable Request poll(
            Set<NamedAddress> listed, long issuerInstance, RandomGenerator random, long nowNanos) {
        if (inUse.equals(issued) && admitted.containsAll(listed) && instance == issuerInstance) {
            return null;
        }
        Set<NamedAddress> wanted = new HashSet<>(listed);
        wanted.addAll(admitted);
        boolean repeats =
                last != null && last.wanted().equals(wanted) && last.inUse().equals(inUse);
        if (repeats && nowNanos - sentNanos < pauseNanos) {
            return null;
        }
        if (!repeats || answered) {
            last = new GrantMessage.Request(random.nextLong(), token, wanted, Set.copyOf(inUse));
        }
        pauseNanos = Math.clamp(repeats ? 2 * pauseNanos : 0, FIRST_PAUSE_NANOS, LAST_PAUSE_NANOS);
        sentNanos = nowNanos;
        instance = issuerInstance;
        answered = false;
        issued = null;
        return last;
    }

    /// Only the response to the latest request counts, because a later request may have given its
    /// grants back.
    ///
    /// @param routed whether the tunnel accepts an address only from this issuer
    /// @return whether [#admitted] has changed
    boolean granted(GrantMessage.Granted response, Predicate<IpAddress> routed) {
        if (last == null || answered || last.number() != response.number()) {
            return false;
        }
        answered = true;
        token = response.token();
        issued = new HashSet<>(last.inUse());
        issued.addAll(response.grants());
        Set<NamedAddress> before = admitted();
        admitted.clear();
        last.wanted().stream()
                .filter(it -> response.grants().contains(it) && routed.test(it.address()))
                .forEach(admitted::add);
        inUse.addAll(admitted);
        return !admitted.equals(before);
    }

    void retry(GrantMessage.Retry response) {
        if (last != null && !answered && last.number() == response.number()) {
            token = response.token();
            last = null;
        }
    }

    void recalled() {
        issued = null;
        pauseNanos = 0;
    }
}
