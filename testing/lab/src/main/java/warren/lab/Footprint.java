// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The resources that a process on a machine uses, from `/proc`. Immutable.
///
/// @param rssKib resident memory, including all of the pages shared with other processes
/// @param pssKib the same, but each shared page is divided by the number of processes that share it
/// @param threads the number of its threads
/// @param cpuSeconds CPU time of all its threads since it started
public record Footprint(long rssKib, long pssKib, int threads, double cpuSeconds) {
    private static final Path PROC = Path.of("/proc");

    /// The two processes of a node.
    public enum Role {
        AGENT,
        TUNNEL
    }

    /// The machine's process with this role.
    public static Optional<Long> find(Machine machine, Role role) {
        try (Stream<Path> all = Files.list(PROC)) {
            Path namespace = namespace(machine.pid());
            return all.filter(path -> path.getFileName().toString().matches("[0-9]+"))
                    .map(path -> Long.parseLong(path.getFileName().toString()))
                    .filter(pid -> hasRole(pid, role, namespace))
                    .findFirst();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean hasRole(long pid, Role role, Path namespace) {
        try {
            List<String> words =
                    Arrays.asList(Files.readString(PROC.resolve(pid + "/cmdline")).split("\0", -1));
            int agent = words.indexOf("warren.cli/warren.cli.Main");
            boolean matches =
                    switch (role) {
                        case AGENT -> agent >= 0 && "agent".equals(words.get(agent + 1));
                        case TUNNEL -> words.contains("warren.tunnel/warren.tunnel.WireguardMain");
                    };
            return matches && namespace.equals(namespace(pid));
        } catch (IOException _) {
            return false; // it has just exited
        }
    }

    private static Path namespace(long pid) throws IOException {
        return Files.readSymbolicLink(PROC.resolve(pid + "/ns/pid"));
    }

    public static Footprint of(long pid) {
        return new Footprint(
                ProcessCost.number(pid, "smaps_rollup", "Rss"),
                ProcessCost.number(pid, "smaps_rollup", "Pss"),
                (int) ProcessCost.number(pid, "status", "Threads"),
                ProcessCost.cpuSeconds(pid));
    }
}
