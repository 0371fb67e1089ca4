// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.Set;
import java.util.StringJoiner;

/// Adds Warren's ports to `net.ipv4.ip_local_reserved_ports` in the calling thread's namespace.
/// The kernel then gives them only to sockets that ask for them by number. The setting covers
/// TCP and UDP, on IPv4 and IPv6.
public final class ReservedPorts {
    private static final Path SETTING = Path.of("/proc/sys/net/ipv4/ip_local_reserved_ports");

    /// Lists the ports that Warren added. Like the setting, the file does not survive a reboot.
    private static final String FILE = "reserved-ports";

    /// Enough for any set of ports.
    private static final int MAX_BYTES = 256 * 1024;

    private static final int MAX_PORT = 65_535;

    private ReservedPorts() {}

    /// Replaces Warren's earlier reservation with `ports`, and keeps the operator's entries.
    public static void set(Set<Integer> ports, Path runDirectory) throws IOException {
        Path file = runDirectory.resolve(FILE);
        BitSet earlier = Files.exists(file) ? read(file) : new BitSet();
        BitSet actual = read(SETTING);
        BitSet wanted = (BitSet) actual.clone();
        wanted.andNot(earlier);
        BitSet added = new BitSet();
        ports.forEach(added::set);
        added.andNot(wanted);
        wanted.or(added);
        if (!wanted.equals(actual)) {
            write(wanted);
        }
        // The file comes second, so that a full disk does not prevent the reservation.
        if (added.isEmpty()) {
            Files.deleteIfExists(file);
        } else if (!added.equals(earlier)) {
            Path next = Files.writeString(runDirectory.resolve(FILE + ".new"), format(added));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /// Reads in one system call, because a sysctl returns nothing to a second one.
    private static BitSet read(Path path) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
        try (FileChannel file = FileChannel.open(path)) {
            file.read(bytes);
        }
        String text = StandardCharsets.US_ASCII.decode(bytes.flip()).toString().strip();
        BitSet ports = new BitSet();
        if (text.isEmpty()) {
            return ports;
        }
        for (String range : text.split(",", -1)) {
            if (!range.matches("[0-9]{1,5}(-[0-9]{1,5})?")) {
                throw new IOException(path + " is not a list of ports");
            }
            String[] ends = range.split("-", 2);
            int last = Math.min(MAX_PORT, Integer.parseInt(ends[ends.length - 1]));
            for (int port = Integer.parseInt(ends[0]); port <= last; port++) {
                ports.set(port);
            }
        }
        return ports;
    }

    /// The kernel takes up to a page of whole entries per call. `Files` could split a number.
    private static void write(BitSet ports) throws IOException {
        ByteBuffer bytes = StandardCharsets.US_ASCII.encode(format(ports));
        try (FileChannel file = FileChannel.open(SETTING, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }
    }

    private static String format(BitSet ports) {
        StringJoiner text = new StringJoiner(",", "", "\n");
        int first = ports.nextSetBit(0);
        while (first >= 0) {
            int end = ports.nextClearBit(first);
            text.add(end == first + 1 ? String.valueOf(first) : first + "-" + (end - 1));
            first = ports.nextSetBit(end);
        }
        return text.toString();
    }
}
