// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.join;

import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import warren.agent.machine.host.Host;
import warren.agent.membership.join.JoinDialer.NotJoinedException;
import warren.control.RefusedException;

/// Runs an exchange at the first of several addresses that completes it. Blocks the calling thread.
public final class AddressSearch {
    /// How long a new node waits for a busy member. A member admits about 50 nodes per second. If
    /// it is so overloaded that exchanges time out, they earn no refund, and it answers only 30 per
    /// minute from one source. Fifty hosts then need 100 s. A redemption and the join after it may
    /// each wait this long, and the command waits for five minutes.
    private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(135);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(250);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    /// A burst of joins can overload a small member until its exchanges time out. A member that
    /// stalls this often, without ever signalling that it is busy, is probably frozen.
    private static final int MAX_STALLS = 3;

    private AddressSearch() {}

    /// An exchange with one target. It throws [NotJoinedException] or [RefusedException] if trying
    /// other addresses is useless.
    public interface Exchange<T> {
        T run(JoinAddress seed, JoinAddress.Target target) throws IOException;
    }

    /// Tries the seeds in order, with every address that their names resolve to.
    static <T> T once(List<JoinAddress> seeds, Exchange<T> exchange)
            throws NotJoinedException, RefusedException {
        List<FailedDial> failures = new ArrayList<>();
        for (JoinAddress seed : seeds) {
            for (JoinAddress.Target target : resolve(seed, failures)) {
                try {
                    return exchange.run(seed, target);
                } catch (NotJoinedException | RefusedException e) {
                    throw e;
                } catch (IOException e) {
                    failures.add(FailedDial.of(seed, target, e));
                }
            }
        }
        throw new NotJoinedException(failures);
    }

    private static List<JoinAddress.Target> resolve(JoinAddress seed, List<FailedDial> failures) {
        try {
            return seed.resolve();
        } catch (UnknownHostException _) {
            failures.add(FailedDial.unresolved(seed));
            return List.of();
        }
    }

    /// Like [#once], but returns to the addresses at which a member was busy or stalled. The pauses
    /// are random, so that hosts that started together do not return together.
    public static <T> T patiently(Host host, List<JoinAddress> addresses, Exchange<T> exchange)
            throws IOException {
        long deadlineNanos = host.nanoTime() + BUSY_TIMEOUT.toNanos();
        long pauseNanos = FIRST_PAUSE.toNanos();
        List<JoinAddress> next = addresses;
        boolean wasBusy = false;
        for (int round = 1; ; round++) {
            try {
                return once(next, exchange);
            } catch (NotJoinedException e) {
                wasBusy |= !seedsWith(Set.of(FailedDial.Cause.BUSY), e).isEmpty();
                next =
                        wasBusy || round < MAX_STALLS
                                ? seedsWith(
                                        Set.of(FailedDial.Cause.BUSY, FailedDial.Cause.STALLED), e)
                                : List.of();
                if (next.isEmpty() || host.nanoTime() - deadlineNanos >= 0) {
                    throw e;
                }
            }
            host.sleep(host.random().nextLong(pauseNanos / 2, pauseNanos));
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE.toNanos());
        }
    }

    private static List<JoinAddress> seedsWith(
            Set<FailedDial.Cause> causes, NotJoinedException failure) {
        return failure.dials().stream()
                .filter(it -> causes.contains(it.cause()))
                .map(FailedDial::seed)
                .distinct()
                .toList();
    }
}
