// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/// Captures packets with `tcpdump`, from the constructor until [#stop].
public final class Capture {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /// The AppArmor profile of Debian and Ubuntu lets tcpdump write a file in `/run` only if it is
    /// named like a capture. That includes inherited files, so the messages go through a pipe.
    private static final String THROUGH_PIPE = "</dev/null > >(cat) 2>&1";

    /// The profile also applies to the targets of the links in a machine's `/etc`, so tcpdump could
    /// not even look up the user `root`.
    private static final String COPY_LINKED_FILES =
            """
            cd /etc
            for file in passwd group nsswitch.conf protocols services ld.so.cache; do
              [ -L $file ] && [ -e $file ] || continue
              cp -p $file $file.$$
              mv $file.$$ $file
            done
            """;

    private final Path pcap;
    private final Running tcpdump;

    /// Captures on the whole LAN.
    public Capture(Lan lan, String filter) {
        this(lan.bridge(), "br0", filter);
    }

    /// @param filter in the syntax of pcap-filter(7)
    public Capture(Machine machine, String link, String filter) {
        String file = "/run/capture-" + System.nanoTime() + ".pcap";
        pcap = machine.file(file);
        machine.sh(COPY_LINKED_FILES);
        // -Z root: Debian's tcpdump would drop root before it opens the file.
        String script =
                "exec tcpdump -i %s --immediate-mode -U -Z root -w %s \"$0\" %s"
                        .formatted(link, file, THROUGH_PIPE);
        tcpdump = machine.start(machine.file(file + ".log"), "bash", "-c", script, filter);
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
