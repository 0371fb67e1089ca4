// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/// Captures everything on a LAN with `tcpdump`, from the constructor until [#stop].
public final class Capture {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path pcap;
    private final Running tcpdump;

    /// @param filter in the syntax of pcap-filter(7)
    public Capture(Lan lan, String filter) {
        Machine bridge = lan.bridge();
        String file = "/run/capture-" + System.nanoTime();
        pcap = bridge.file(file);
        // -Z root: Debian's tcpdump would drop root before it opens the file.
        String line = "tcpdump -i br0 --immediate-mode -U -Z root -w " + file + " " + filter;
        tcpdump = bridge.start(bridge.file(file + ".log"), line.split(" "));
        tcpdump.await("it listens", Await.TIMEOUT, () -> tcpdump.output().contains("listening on"));
    }

    /// The capture so far. Its last record may be incomplete.
    public byte[] soFar() {
        try {
            return Files.readAllBytes(pcap);
        } catch (IOException e) {
            throw new LabException("reading " + pcap + ": " + e.getMessage(), e);
        }
    }

    /// Stops the capture as soon as `complete` accepts it, or after [#TIMEOUT] in any case.
    ///
    /// @return the pcap file
    public byte[] stop(Predicate<byte[]> complete) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Await.until(
                "the capture is complete or late",
                () -> complete.test(soFar()) || deadline - System.nanoTime() < 0);
        tcpdump.awaitIdle(); // on SIGINT it discards the packets that it has not read yet
        tcpdump.signal("INT");
        return soFar();
    }
}
