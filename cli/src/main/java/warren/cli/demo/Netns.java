// SPDX-License-Identifier: Apache-2.0
package warren.cli.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A network namespace. Immutable.
///
/// @param name its name in messages and, if the demo created it, in `ip netns`
record Netns(String name, Path path) {
    /// Creates the namespace. The cleanup removes it.
    static Netns create(String name, Cleanup cleanup) throws IOException, InterruptedException {
        Netns netns = new Netns(name, Path.of("/run/netns", name));
        cleanup.later(
                () -> {
                    if (Files.exists(netns.path())) {
                        Tool.run(List.of("ip", "netns", "delete", name));
                    }
                });
        Tool.run(List.of("ip", "netns", "add", name));
        netns.ip("link set lo up");
        return netns;
    }

    /// Runs several lines with `ip -batch`, in one process.
    void ip(String... lines) throws IOException, InterruptedException {
        List<String> words = List.of("ip", "-n", name, "-batch", "-");
        Tool.output(words, String.join("\n", lines) + "\n", Tool.QUICK).orThrow();
    }

    /// The command line that runs a program in this network namespace. The kernel kills the program
    /// when the thread that started it exits, so a killed demo leaves no process behind.
    List<String> inside(String... words) {
        List<String> all =
                new ArrayList<>(
                        List.of(
                                "setpriv",
                                "--pdeathsig",
                                "KILL",
                                "nsenter",
                                "--net=" + path,
                                "--"));
        all.addAll(List.of(words));
        return all;
    }
}
