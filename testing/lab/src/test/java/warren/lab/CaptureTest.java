// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("root")
final class CaptureTest {
    private static final int PCAP_HEADER = 24;

    /// Checks the open files, so that it also fails on a host without AppArmor.
    @Test
    void tcpdumpUsesOnlyFilesThatAppArmorPermits() {
        try (Machine machine = new Machine("capture")) {
            Capture capture = new Capture(machine, "lo", "icmp[icmptype] = icmp-echo");
            List<String> forbidden =
                    machine.sh("readlink /proc/$(pgrep -x tcpdump)/fd/*")
                            .lines()
                            .filter(
                                    file ->
                                            !file.matches(
                                                    "(pipe|socket|anon_inode):.*|/dev/null|.*[.]pcap"))
                            .toList();
            assertEquals(List.of(), forbidden);
            assertEquals("/etc/passwd\n", machine.sh("realpath /etc/passwd"));

            machine.sh("ping -c1 127.0.0.1");
            assertTrue(capture.stop(pcap -> pcap.length > PCAP_HEADER).length > PCAP_HEADER);
        }
    }
}
