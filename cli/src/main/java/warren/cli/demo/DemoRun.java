// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs the demo as a process and cleans up, whether it succeeds, fails or is interrupted by
/// Ctrl-C.
///
/// The script runs on the calling thread. Ctrl-C starts a shutdown hook, which interrupts that
/// thread and waits until it has cleaned up.
public final class DemoRun {
    private static final Duration CLEANUP_LIMIT = Duration.ofSeconds(30);

    private static final List<String> PROGRAMS =
            List.of(
                    "ip", "nft", "nsenter", "unshare", "setpriv", "mount", "bash", "tcpdump",
                    "ping", "iperf3", "wg");
    private static final String INSTALL =
            "apt-get install iproute2 nftables util-linux tcpdump iputils-ping iperf3 wireguard-tools";

    private final DemoOptions options;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private final AtomicBoolean stopping = new AtomicBoolean();
    private final CountDownLatch cleaned = new CountDownLatch(1);

    public DemoRun(DemoOptions options, InputStream in, PrintStream out, PrintStream err) {
        this.options = options;
        this.in = in;
        this.out = out;
        this.err = err;
    }

    /// How a demo ended. By then everything is cleaned up.
    public enum Outcome {
        /// All checks passed.
        PASSED,
        /// The demo finished, but a check failed.
        CHECKS_FAILED,
        /// Ctrl-C or SIGTERM.
        INTERRUPTED
    }

    /// @throws IOException if the demo failed; by then everything is cleaned up
    public Outcome run() throws IOException {
        List<String> missing = new ArrayList<>(Tool.missing(PROGRAMS));
        if (options.docker()) {
            missing.addAll(Tool.missing(List.of("docker", "dockerd", "tar")));
        }
        if (!missing.isEmpty()) {
            throw new DemoException(
                    "the demo needs "
                            + String.join(", ", missing)
                            + "; on Debian: "
                            + INSTALL
                            + (options.docker() ? " docker.io" : ""));
        }
        Thread script = Thread.currentThread();
        Thread hook = new Thread(() -> stop(script), "demo-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return runAndCleanUp();
        } finally {
            cleaned.countDown();
            if (!stopping.get()) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    private Outcome runAndCleanUp() throws IOException {
        Narration narration = new Narration(options.json() ? err : out, !options.json());
        Cleanup cleanup = new Cleanup();
        Demo demo = new Demo(options, narration, cleanup);
        try {
            DemoResult result = demo.run();
            if (options.json()) {
                out.println(result.json());
            }
            Outcome outcome = verdict(result, narration);
            if (options.keep()) {
                demo.printExploreHints();
                narration.blank();
                narration.title("Press Enter or Ctrl-C to stop the demo and clean up.");
                awaitEnter();
            }
            return outcome;
        } catch (InterruptedException _) {
            return Outcome.INTERRUPTED;
        } catch (IOException e) {
            if (stopping.get()) {
                return Outcome.INTERRUPTED; // Ctrl-C killed the demo's programs first
            }
            demo.logTail().forEach(err::println);
            if (options.json()) {
                out.println(DemoResult.failureJson(String.valueOf(e.getMessage())));
            }
            throw e;
        } finally {
            cleanUp(cleanup);
        }
    }

    private static Outcome verdict(DemoResult result, Narration narration) {
        List<String> problems = result.problems();
        narration.blank();
        if (problems.isEmpty()) {
            narration.title("All checks passed.");
        }
        problems.forEach(problem -> narration.title("CHECK FAILED: " + problem));
        return problems.isEmpty() ? Outcome.PASSED : Outcome.CHECKS_FAILED;
    }

    private void cleanUp(Cleanup cleanup) {
        // Clear the interrupt flag, which would cut short the waits of the cleanup.
        boolean interrupted = Thread.interrupted();
        for (String problem : cleanup.run()) {
            err.println("could not clean up: " + problem);
        }
        if (stopping.get()) {
            err.println("Interrupted. The demo has cleaned up.");
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits for Enter. Without a terminal, waits until a signal stops the process.
    private void awaitEnter() throws IOException, InterruptedException {
        while (true) {
            if (in.available() <= 0) {
                Thread.sleep(100);
            } else if (in.read() == '\n') {
                return;
            }
        }
    }

    private void stop(Thread script) {
        stopping.set(true);
        script.interrupt();
        try {
            if (!cleaned.await(CLEANUP_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                err.println("the demo could not clean up in time");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
