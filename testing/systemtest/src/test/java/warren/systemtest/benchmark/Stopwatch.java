// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.benchmark;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import warren.control.PeerStatus;
import warren.lab.AgentCalls;
import warren.lab.LabException;
import warren.lab.WarrenNode;
import warren.systemtest.Promise;
import warren.systemtest.explore.Pause;

/// Measures the seconds since its creation. Create it before the event, so that it errs against
/// Warren.
final class Stopwatch {
    private final long start = System.nanoTime();

    double seconds() {
        return (System.nanoTime() - start) / 1e9;
    }

    /// Waits for a condition, and returns the seconds at which it was seen. It polls a hundred
    /// times within the limit, because the intervals of `Await` would add a tenth to a short time.
    double until(Promise promise, BooleanSupplier condition) {
        Duration interval = Duration.ofMillis(10L * promise.seconds());
        while (!condition.getAsBoolean()) {
            if (seconds() > promise.timeout().toSeconds()) {
                throw new LabException("not within " + promise.timeout().toSeconds() + " s");
            }
            Pause.of(interval);
        }
        return seconds();
    }

    /// Waits until `status` has a finding with this code.
    double untilReported(Promise promise, WarrenNode node, String code) {
        return until(
                promise,
                () ->
                        node.ask(AgentCalls::status).findings().stream()
                                .anyMatch(it -> it.code().equals(code)));
    }

    /// Waits until `peers` lists a peer that meets a condition.
    double untilPeer(
            Promise promise, WarrenNode node, String peer, Predicate<PeerStatus> condition) {
        return until(
                promise,
                () ->
                        node.ask(AgentCalls::peers).stream()
                                .anyMatch(it -> it.name().equals(peer) && condition.test(it)));
    }
}
