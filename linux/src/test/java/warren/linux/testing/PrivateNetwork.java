// SPDX-License-Identifier: Apache-2.0
package warren.linux.testing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import warren.linux.libc.NamespaceCalls;

/// A network namespace without a name. One platform thread runs in it. When that thread exits (and
/// the last socket is closed), the kernel removes the namespace with all its interfaces. So a test
/// that dies leaks nothing.
///
/// Sockets, TUN devices and processes that [#call] creates belong to the namespace, wherever they
/// are used later. The loopback interface is up.
public final class PrivateNetwork implements AutoCloseable {
    private static final long DEADLINE_SECONDS = 60;

    private final ExecutorService thread;
    private final int threadId;

    private PrivateNetwork(ExecutorService thread, int threadId) {
        this.thread = thread;
        this.threadId = threadId;
    }

    /// A step that may fail.
    @FunctionalInterface
    public interface Step {
        void run() throws Exception;
    }

    /// @param name of its thread, for stack traces
    public static PrivateNetwork create(String name) throws Exception {
        ExecutorService thread =
                Executors.newSingleThreadExecutor(
                        task -> Thread.ofPlatform().name(name).daemon().unstarted(task));
        try {
            int id = thread.submit(PrivateNetwork::enter).get(DEADLINE_SECONDS, TimeUnit.SECONDS);
            var network = new PrivateNetwork(thread, id);
            network.ip("link set lo up");
            return network;
        } catch (ExecutionException | TimeoutException e) {
            thread.shutdownNow();
            throw e;
        }
    }

    private static int enter() throws IOException {
        NamespaceCalls.unshare();
        Path task = Files.readSymbolicLink(Path.of("/proc/thread-self")); // PID/task/TID
        return Integer.parseInt(task.getFileName().toString());
    }

    /// The path for `setns` and `--netns`, valid while this is open.
    public String path() {
        return "/proc/" + ProcessHandle.current().pid() + "/task/" + threadId + "/ns/net";
    }

    /// The id for `ip link set … netns`: the kernel finds the namespace by the id of any thread in
    /// it.
    public int threadId() {
        return threadId;
    }

    /// Runs `work` inside and returns its result or throws its exception.
    public <T> T call(Callable<T> work) throws Exception {
        var answer = new CompletableFuture<T>();
        thread.execute(
                () -> {
                    try {
                        answer.complete(work.call());
                    } catch (Throwable t) {
                        answer.completeExceptionally(t);
                    }
                });
        try {
            return answer.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case Exception cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw e;
            }
        }
    }

    /// Runs `step` inside.
    public void run(Step step) throws Exception {
        var _ =
                call(
                        () -> {
                            step.run();
                            return true;
                        });
    }

    /// Runs a command inside and returns its output. Throws if it fails.
    public String execute(String... command) throws Exception {
        return call(
                () -> {
                    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
                    process.getOutputStream().close();
                    String output =
                            new String(
                                    process.getInputStream().readAllBytes(),
                                    StandardCharsets.UTF_8);
                    int status = process.waitFor();
                    if (status != 0) {
                        throw new IOException(
                                String.join(" ", command) + " exited " + status + ": " + output);
                    }
                    return output;
                });
    }

    /// Runs `ip` with the words of `arguments`.
    public String ip(String arguments) throws Exception {
        return execute(("ip " + arguments).split(" ", -1));
    }

    /// Stops the thread. Interrupts a task that still runs in it, which must then return.
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("a task still runs in " + path());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
