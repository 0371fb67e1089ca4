// SPDX-License-Identifier: Apache-2.0
package warren.agent.naming.discovery;

import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import warren.agent.machine.host.Deadlines;

/// Lets clients finish reading before the server stops. Traefik lists the containers and then
/// inspects each. It keeps its routes if the list fails, but drops the route of every container
/// whose inspection fails. Thread-safe.
final class Drain implements Filter {
    /// Half of the time that the agent has to stop.
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Duration timeout;
    private volatile boolean draining;
    private volatile long quietNanos = System.nanoTime();

    /// A client counts as finished once it has sent no request for a tenth of the timeout.
    Drain(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        String path = request.path().path();
        if (draining && path.endsWith("/containers/json")) {
            DockerRoutes.refuse(response, 503, "the agent is stopping");
        } else if (path.contains("/containers/")) {
            postpone();
            chain.proceed();
            postpone();
        } else {
            chain.proceed();
        }
    }

    private void postpone() {
        quietNanos = System.nanoTime() + timeout.toNanos() / 10;
    }

    void resume() {
        draining = false;
    }

    /// Refuses further lists, and blocks until the inspections have ended. An interrupt only ends
    /// the wait, because the server must still be stopped.
    void await() {
        draining = true;
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            long remaining = Deadlines.earlier(quietNanos, deadlineNanos) - System.nanoTime();
            if (remaining <= 0 || Thread.interrupted()) {
                return;
            }
            LockSupport.parkNanos(remaining);
        }
    }
}
