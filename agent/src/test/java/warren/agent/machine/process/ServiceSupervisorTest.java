// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.process.ServiceSupervisor.State;

class ServiceSupervisorTest {
    private static final Duration RETRY = Duration.ofSeconds(10);

    private final ServiceSupervisor supervisor =
            new ServiceSupervisor(
                    this::ensure, e -> ProblemCode.RELAY_FAILED.of(e.getMessage(), ""), RETRY);

    /// Null makes the check fail.
    private State next;

    private State ensure() throws IOException {
        if (next == null) {
            throw new IOException("port in use");
        }
        return next;
    }

    @Test
    void retriesAFailureOnlyAfterThePause() {
        assertEquals(RETRY.toNanos(), supervisor.check(0));
        next = State.RUNNING;
        supervisor.check(RETRY.toNanos() - 1);
        assertFalse(supervisor.isRunning());
        supervisor.check(RETRY.toNanos());
        assertTrue(supervisor.isRunning());
    }

    @ParameterizedTest
    @EnumSource
    void reportsAFailureUntilTheProcessRunsOrIsNotNeeded(State state) {
        supervisor.check(0);
        assertEquals("port in use", supervisor.problem().cause());
        next = state;
        supervisor.requestCheck();
        supervisor.check(1);
        assertEquals(state == State.STARTING, supervisor.problem() != null);
    }
}
