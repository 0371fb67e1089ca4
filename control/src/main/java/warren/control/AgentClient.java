// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import warren.control.http.UnixHttp;

/// Sends requests to the agent, and turns its failures into messages for the user.
/// Thread-safe: every call opens a connection and closes it.
public final class AgentClient {
    /// Where the agent of this node listens.
    public static final Path SOCKET = Path.of("/run/warren/agent.sock");

    /// The file next to the socket that holds the agent's PID from startup on.
    public static final String LOCK = "agent.lock";

    /// Ample for the peer list of a thousand nodes (about 0.5 KB each).
    private static final int LIMIT = 32 << 20;

    /// How long an agent may take to start.
    private static final Duration START = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Path socket;

    public AgentClient(Path socket) {
        this.socket = socket;
    }

    /// @throws RefusedException if the agent refuses or is not running
    public <Q, R> R call(Route<Q, R> route, Q request) throws IOException {
        byte[] body = route.request().writer().apply(request);
        return route.response()
                .reader()
                .read(exchange(route.method(), route.path(), body, route.timeout()));
    }

    public <R> R call(Route<Route.Empty, R> route) throws IOException {
        return call(route, Route.Empty.REQUEST);
    }

    public static boolean isAgentDown(RefusedException refused) {
        return refused.getCause() instanceof ConnectException;
    }

    private byte[] exchange(String method, String path, byte[] body, Duration limit)
            throws IOException {
        try (UnixHttp http = connect(limit)) {
            UnixHttp.Response response = http.send(method, path, body);
            byte[] answer = response.body().readNBytes(LIMIT + 1);
            if (answer.length > LIMIT) {
                throw new IOException("the agent's response is too long");
            }
            if (response.status() / 100 != 2) {
                throw refusal(response.status(), answer);
            }
            return answer;
        } catch (SocketTimeoutException _) {
            throw RefusedException.of("the agent did not answer in time", "see the agent's log");
        } catch (EOFException e) {
            throw new IOException("the agent closed the connection before it answered", e);
        }
    }

    /// Waits for an agent that is starting: its socket opens a few seconds after launch.
    private UnixHttp connect(Duration limit) throws IOException {
        long end = System.nanoTime() + START.toNanos();
        while (true) {
            try {
                return new UnixHttp(socket, limit);
            } catch (IOException e) {
                if (!isStarting() || System.nanoTime() - end > 0) {
                    throw notRunning(e);
                }
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while the agent starts");
            }
        }
    }

    /// Whether the agent's lock file names a running process. An agent that has exited has no
    /// command, even while its parent has not yet reaped it.
    private boolean isStarting() {
        try {
            String holder = Files.readString(socket.resolveSibling(LOCK)).strip();
            return ProcessHandle.of(Long.parseLong(holder))
                    .flatMap(it -> it.info().command())
                    .isPresent();
        } catch (IOException | NumberFormatException _) {
            return false;
        }
    }

    private IOException notRunning(IOException cause) {
        Path directory = socket.toAbsolutePath().getParent();
        boolean closed =
                directory != null && Files.exists(directory) && !Files.isExecutable(directory);
        if (closed || (Files.exists(socket) && !Files.isWritable(socket))) {
            return RefusedException.of("no permission to use " + socket, "run the command as root");
        }
        Diagnosis down =
                Diagnosis.of("the agent is not running")
                        .because("cannot connect to " + socket)
                        .fix(
                                "start the agent, or run `warren agent` on a host without systemd",
                                "systemctl start warren")
                        .fix("look for a startup error in the log", "journalctl -u warren");
        return new RefusedException(down, true, new ConnectException(cause.toString()));
    }

    private static RefusedException refusal(int status, byte[] body) {
        try {
            return Message.read(ErrorResponse.class, body).refusal();
        } catch (MalformedJsonException _) {
            return Diagnosis.of("the agent answered with HTTP status " + status).refusal();
        }
    }
}
