// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A running tcpdump. Confined to the demo's thread.
final class Capture {
    private static final Pattern DROPPED = Pattern.compile("(\\d+) packets? dropped by kernel");

    private final Process tcpdump;
    private final BufferedReader words;
    private final Path file;

    private Capture(Process tcpdump, Path file) {
        this.tcpdump = tcpdump;
        this.words = tcpdump.errorReader(StandardCharsets.UTF_8);
        this.file = file;
    }

    /// Captures whole packets on an interface. Returns once tcpdump listens.
    static Capture start(Netns netns, String link, Path file, Cleanup cleanup) throws IOException {
        // -Z root: Debian's tcpdump drops root before it opens the file, and only root can access
        // the directory.
        Process tcpdump =
                new ProcessBuilder(
                                netns.inside(
                                        "tcpdump",
                                        "-n",
                                        "-i",
                                        link,
                                        "-s",
                                        "0",
                                        "-B",
                                        "16384",
                                        "-U",
                                        "--immediate-mode",
                                        "-Z",
                                        "root",
                                        "-w",
                                        file.toString()))
                        .start();
        cleanup.later(
                () -> {
                    tcpdump.destroyForcibly().waitFor();
                    Files.deleteIfExists(file);
                });
        Capture capture = new Capture(tcpdump, file);
        capture.awaitListening();
        return capture;
    }

    private void awaitListening() throws IOException {
        StringBuilder said = new StringBuilder();
        String line;
        while ((line = words.readLine()) != null) {
            if (line.contains("listening on")) {
                return;
            }
            said.append(line).append(' ');
        }
        throw new DemoException("tcpdump: " + said.toString().strip());
    }

    /// Stops the capture and reads it.
    CaptureSummary stop(String marker) throws IOException, InterruptedException {
        awaitWritten();
        // Not Process.destroy: it would close the stream on which tcpdump reports its counts.
        tcpdump.toHandle().destroy();
        int dropped = 0;
        String line;
        while ((line = words.readLine()) != null) {
            Matcher matcher = DROPPED.matcher(line);
            if (matcher.find()) {
                dropped = Integer.parseInt(matcher.group(1));
            }
        }
        tcpdump.waitFor(10, TimeUnit.SECONDS);
        return CaptureSummary.in(file, marker, dropped);
    }

    /// Waits until the file stops growing. Otherwise packets that tcpdump is still processing would
    /// be lost.
    private void awaitWritten() throws IOException, InterruptedException {
        long before = -1;
        for (int i = 0; i < 20 && before != Files.size(file); i++) {
            before = Files.size(file);
            Thread.sleep(150);
        }
    }
}
