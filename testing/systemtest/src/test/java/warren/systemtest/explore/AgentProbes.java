// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.explore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import warren.control.AgentClient;
import warren.control.Diagnosis;
import warren.control.RefusedException;
import warren.control.Routes;
import warren.control.WhyRequest;
import warren.control.WhyResult;
import warren.lab.LabException;

/// Sends traffic between the applications of a testbed, and asks its agents.
final class AgentProbes implements Probes {
    /// Spaces the attempts from each node, because all nodes share this machine's CPUs.
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Testbed testbed;
    private final Map<String, Long> lastTurns = new ConcurrentHashMap<>();

    AgentProbes(Testbed testbed) {
        this.testbed = testbed;
    }

    @Override
    public String address(Flow flow) {
        return testbed.address(flow);
    }

    @Override
    public Observation send(Flow flow, Port port) {
        return testbed.application(flow.from()).probe(testbed.application(flow.to()), port);
    }

    @Override
    public void awaitTurn(String node) {
        long now = System.nanoTime();
        long turn = lastTurns.merge(node, now, (last, _) -> Math.max(now, last + INTERVAL_NANOS));
        Pause.of(Duration.ofNanos(turn - now));
        awaitCpu();
    }

    /// Slows the calls of all scenarios while threads wait for a CPU. Otherwise the calls pile up,
    /// until they starve the agents and tunnels whose traffic they should describe.
    private static synchronized void awaitCpu() {
        int limit = 2 * Runtime.getRuntime().availableProcessors();
        for (int i = 0; i < 10 && runnableThreads() > limit; i++) {
            Pause.of(Duration.ofMillis(15));
        }
    }

    private static int runnableThreads() {
        try {
            return Integer.parseInt(
                    Files.readString(Path.of("/proc/loadavg")).split("[ /]", -1)[3]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Answer why(String node, WhyRequest request) {
        Path socket = testbed.site(node).machine().file(AgentClient.SOCKET.toString());
        try {
            WhyResult why = new AgentClient(socket).call(Routes.WHY, request);
            // The verdict names only the cause of the first failed row.
            List<String> otherCauses =
                    why.causeList().stream().skip(1).map(Diagnosis::line).toList();
            String text = why.verdict() + (otherCauses.isEmpty() ? "" : " " + otherCauses);
            return new Answer(why.good(), why.attempts(), text);
        } catch (RefusedException e) {
            return new Answer(false, List.of(), "refused: " + e.getMessage());
        } catch (IOException e) {
            throw new LabException(node + ": " + request + ": " + e.getMessage(), e);
        }
    }
}
