// SPDX-License-Identifier: Apache-2.0
package warren.agent.reconcile.expose;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import warren.agent.machine.container.Container;
import warren.agent.machine.container.ExposedMachine;
import warren.agent.machine.host.Host;
import warren.control.Diagnosis;

/// Connects to an exposed machine as its namespace does. Thread-safe; blocks.
public record TargetProbe(Host host) {
    /// Short enough to leave time for the response to the node that has requested the test.
    private static final Duration TIMEOUT = Duration.ofMillis(700);

    /// Null if the machine accepts a TCP connection.
    ///
    /// @param forwarder the machine's namespace
    public @Nullable Diagnosis test(ExposedMachine machine, Container forwarder, int port) {
        try {
            return host.inside(
                            forwarder,
                            () -> {
                                host.connect(machine.nextHop(), port, TIMEOUT);
                                return Optional.<Diagnosis>empty();
                            })
                    .orElse(null);
        } catch (IOException e) {
            return ExposeProblems.unanswered(machine, port, e instanceof ConnectException);
        }
    }
}
