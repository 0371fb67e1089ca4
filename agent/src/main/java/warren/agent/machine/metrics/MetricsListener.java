// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.metrics;

import io.helidon.webserver.WebServer;
import io.helidon.webserver.http1.Http1Config;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import warren.agent.base.api.BoundedConnections;
import warren.agent.base.api.MetricsRoute;
import warren.agent.base.problem.ProblemCode;
import warren.agent.machine.kernel.PortHolder;
import warren.control.Diagnosis;
import warren.net.Endpoint;

/// Serves `/metrics`, and nothing else, over TCP. Thread-safe.
public final class MetricsListener implements AutoCloseable {
    private static final Logger LOG = System.getLogger(MetricsListener.class.getName());

    private static final int MAX_CONNECTIONS = 32;
    private static final Duration IDLE = Duration.ofSeconds(10);

    private final @Nullable Endpoint address;
    private final MetricsRoute.Source source;
    private @Nullable WebServer server;
    private volatile @Nullable Diagnosis problem;

    /// @param address null disables the listener
    public MetricsListener(@Nullable Endpoint address, MetricsRoute.Source source) {
        this.address = address;
        this.source = source;
    }

    /// Starts listening unless it already does. A failure becomes the [#problem].
    public synchronized void open() {
        if (address == null || server != null) {
            return;
        }
        try {
            server = start(address.address().toInetAddress(), address.port());
            problem = null;
        } catch (IOException | RuntimeException e) {
            String reason = PortHolder.TCP.explain(e, address.port());
            Diagnosis found = notListening(address, reason);
            if (!found.equals(problem)) {
                LOG.log(Level.WARNING, "{0}", found.line());
            }
            problem = found;
        }
    }

    private WebServer start(InetAddress local, int port) throws IOException {
        // Gives the system's reason, and keeps retries cheap and quiet.
        new ServerSocket(port, 1, local).close();
        WebServer started =
                BoundedConnections.server(Http1Config.create(), MAX_CONNECTIONS, _ -> false)
                        .address(local)
                        .port(port)
                        .shutdownHook(false)
                        .maxPayloadSize(0)
                        .idleConnectionTimeout(IDLE)
                        .idleConnectionPeriod(IDLE)
                        .routing(routes -> routes.get("/metrics", new MetricsRoute(source)))
                        .build()
                        .start();
        if (!started.isRunning()) {
            throw new IOException("the server did not start");
        }
        return started;
    }

    public @Nullable Diagnosis problem() {
        return problem;
    }

    @Override
    public synchronized void close() {
        if (server != null) {
            server.stop();
        }
    }

    static Diagnosis notListening(Endpoint address, String reason) {
        return ProblemCode.METRICS_NOT_LISTENING
                .of("cannot serve metrics on " + address)
                .because(reason)
                .fix("if another program uses the port, stop that program")
                .fix("change `metrics` in agent.conf and restart the agent");
    }
}
