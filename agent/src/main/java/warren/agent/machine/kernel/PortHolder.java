// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.kernel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.net.IpAddress;

/// Finds the process that holds a port in the calling thread's network namespace. A search reads
/// the file descriptors of all processes, so use it only after a bind has failed.
public enum PortHolder {
    TCP,
    UDP;

    private static final Path PROC = Path.of("/proc");
    private static final String LISTENING = "0A";

    // The columns of /proc/net/tcp and /proc/net/udp.
    private static final int LOCAL = 1;
    private static final int STATE = 3;
    private static final int INODE = 9;

    /// Names the holder, as in `dnsmasq (PID 812)`, or returns `another program`.
    public String name(int port) {
        String holder = find(null, port);
        return holder == null ? "another program" : holder;
    }

    public boolean isHeld(int port) {
        return find(null, port) != null;
    }

    /// Whether `failure` says that a port is in use.
    public static boolean isConflict(Exception failure) {
        return String.valueOf(failure.getMessage()).contains("already in use");
    }

    /// The message of `failure`, followed by the holder if the port was in use.
    public String explain(Exception failure, int port) {
        return explain(failure, null, port, this);
    }

    /// The same for a server that binds both protocols at one IPv4 address. Programs that use the
    /// port at other addresses, as systemd-resolved does with port 53, are not in its way.
    public static String explainEither(Exception failure, IpAddress address, int port) {
        return explain(failure, address, port, UDP, TCP);
    }

    private static String explain(
            Exception failure, @Nullable IpAddress address, int port, PortHolder... protocols) {
        String message = String.valueOf(failure.getMessage());
        return Stream.of(protocols)
                .filter(_ -> isConflict(failure))
                .flatMap(protocol -> Stream.ofNullable(protocol.find(address, port)))
                .findFirst()
                .map(holder -> message + " by " + holder)
                .orElse(message);
    }

    /// @param address an IPv4 address; null for any address
    private @Nullable String find(@Nullable IpAddress address, int port) {
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            Set<String> sockets = sockets(address, port);
            if (sockets.isEmpty()) {
                return null;
            }
            for (Path process : processes) {
                if (holds(process, sockets)) {
                    return describe(process);
                }
            }
            return this == UDP ? "a kernel interface or a process that Warren cannot see" : null;
        } catch (IOException | UncheckedIOException | DirectoryIteratorException _) {
            return null; // the caller still reports the conflict
        }
    }

    /// The port's sockets, as the links in `/proc/PID/fd` name them. Listeners take precedence,
    /// because other processes may serve their connections.
    private Set<String> sockets(@Nullable IpAddress address, int port) throws IOException {
        String table = name().toLowerCase(Locale.ROOT);
        String suffix = ":%04X".formatted(port);
        Set<String> listeners = new HashSet<>();
        Set<String> others = new HashSet<>();
        for (String name : List.of(table, table + "6")) {
            try (Stream<String> lines =
                    Files.lines(PROC.resolve("thread-self/net").resolve(name))) {
                lines.filter(line -> line.contains(suffix))
                        .map(line -> line.strip().split(" +", -1))
                        .filter(row -> row.length > INODE && row[LOCAL].endsWith(suffix))
                        .filter(row -> address == null || covers(row[LOCAL], address))
                        .forEach(
                                row ->
                                        (row[STATE].equals(LISTENING) ? listeners : others)
                                                .add("socket:[" + row[INODE] + "]"));
            }
        }
        return listeners.isEmpty() ? others : listeners;
    }

    /// The kernel prints an address as hexadecimal words in the machine's byte order.
    ///
    /// @param local as in `0100007F:0035`
    private static boolean covers(String local, IpAddress ipv4) {
        int word = ByteBuffer.wrap(ipv4.toBytes()).order(ByteOrder.nativeOrder()).getInt();
        return local.matches("0+:.*") || local.contains("%08X:".formatted(word));
    }

    private static boolean holds(Path process, Set<String> sockets) {
        try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
            return descriptors.map(PortHolder::target).anyMatch(sockets::contains);
        } catch (IOException | UncheckedIOException _) {
            return false; // the process has exited, or is hidden
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException _) {
            return ""; // closed meanwhile
        }
    }

    /// A process chooses its own name, so only harmless characters are kept.
    private static String describe(Path process) throws IOException {
        String name = Files.readString(process.resolve("comm"), StandardCharsets.ISO_8859_1);
        return name.strip().replaceAll("[^\\w .:+-]", "?") + " (PID " + process.getFileName() + ")";
    }
}
