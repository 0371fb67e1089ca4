// SPDX-License-Identifier: Apache-2.0
package warren.bench.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import warren.lab.Command;
import warren.lab.LabException;

/// Runs work on one CPU. Threads that it starts stay there too.
final class Pinned {
    private Pinned() {}

    /// @param last whether to take the last of the allowed CPUs instead of the first
    static <T> Future<T> start(boolean last, Callable<T> work) {
        FutureTask<T> task =
                new FutureTask<>(
                        () -> {
                            pinThread(last);
                            return work.call();
                        });
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    static <T> T await(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException | InterruptedException e) {
            throw new LabException("measuring: " + e.getMessage(), e);
        }
    }

    private static void pinThread(boolean last) throws IOException {
        String allowed =
                Files.readString(Path.of("/proc/self/status"))
                        .replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\S+).*", "$1");
        String cpu = allowed.replaceAll(last ? ".*[-,]" : "[-,].*", "");
        Command.run("taskset", "--cpu-list", "--pid", cpu, threadId()).orFail();
    }

    /// Lets this thread, and the threads that it starts, run until they block.
    static void useRealTimePriority() throws IOException {
        Command.run("chrt", "--fifo", "--pid", "1", threadId()).orFail();
    }

    private static String threadId() throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
    }
}
