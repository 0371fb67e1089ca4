// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import warren.lab.AgentCalls;
import warren.lab.Await;
import warren.lab.Running;
import warren.lab.Traffic;
import warren.lab.TwoSites;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// Has strace send SIGKILL to the agent at each step of a key rotation, while traffic flows.
@Tag("root")
@Tag("long")
@Tag("scalable")
final class KeyRotationKillTest {
    private static final String SAVED_KEY = "wg pubkey </var/lib/warren/wireguard.key";

    /// The reconcile thread writes `key-age`, `wireguard.key` and `key-age` again. It calls `fsync`
    /// before and after each rename, and after wiping the old key.
    private enum Step {
        REQUESTED(2),
        ANNOUNCED(3),
        KEY_SAVED(4),
        PUBLISHED(6),
        AGE_SAVED(7);

        final int fsync;

        Step(int fsync) {
            this.fsync = fsync;
        }
    }

    static List<TwoSites.Route> routes() {
        return Variants.of(List.of(TwoSites.Route.values()));
    }

    @ParameterizedTest
    @MethodSource("routes")
    void theRotationCompletesAfterARestart(TwoSites.Route route) {
        try (TwoSites sites = new TwoSites(route, Dist.launcher())) {
            sites.start("userspace");
            WarrenNode node = sites.b;
            for (Step step : Step.values()) {
                String before = node.ask(AgentCalls::key).publicKey();
                Traffic traffic = new Traffic(sites);
                rotateUntil(step, node);
                assertEquals(
                        step.compareTo(Step.KEY_SAVED) < 0,
                        before.equals(node.machine().sh(SAVED_KEY).strip()),
                        "the old key is on disk at " + step);
                node.startAgent();
                node.await(
                        "the rotation completes after " + step,
                        agent ->
                                !agent.key().rotating() && !agent.key().publicKey().equals(before));
                sites.awaitConnected();
                assertEquals(
                        node.machine().sh(SAVED_KEY), node.machine().sh("wg show wg0 public-key"));
                System.out.printf(
                        "%s, killed at %s: longest pause %d ms%n",
                        route, step, traffic.stop().longestPause().toMillis());
            }
        }
    }

    private static void rotateUntil(Step step, WarrenNode node) {
        String thread =
                node.machine()
                        .sh("ps -eL -o tid=,comm= | awk '$2 ~ /reconcil/ { print $1 }'")
                        .strip();
        String command =
                "strace -y -e trace=fsync -e inject=fsync:signal=KILL:when="
                        + step.fsync
                        + " -p "
                        + thread;
        Running strace =
                node.machine()
                        .start(node.machine().file("/run/strace-" + step), command.split(" "));
        strace.await("strace attaches", Await.TIMEOUT, () -> strace.output().contains("attached"));
        try {
            node.control().rotateKey();
        } catch (IOException _) {
            // The agent can die before it replies.
        }
        Await.until(
                "the agent is killed at " + step,
                Await.TIMEOUT,
                () -> !node.agent().isAlive(),
                strace::output);
    }
}
