// SPDX-License-Identifier: Apache-2.0
package warren.linux.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Packages of a Debian suite, unpacked and cached by `testing/systemtest/debian-root`.
public record DebianRoot(Path directory) {
    /// Expects the module's directory as the working directory.
    public static DebianRoot of(String suite, String... packages)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("../testing/systemtest/debian-root", suite));
        command.addAll(List.of(packages));
        return new DebianRoot(Path.of(Programs.run(command).lines().toList().getLast()));
    }

    public String path(String relative) {
        return directory.resolve(relative).toString();
    }

    /// The command that runs an AArch64 program of this root in user-mode QEMU.
    public List<String> emulated(String program, String... arguments)
            throws IOException, InterruptedException {
        String qemu = of("trixie", "qemu-user").path("usr/bin/qemu-aarch64");
        // The default processor has pointer authentication, which is slow to emulate.
        List<String> command =
                new ArrayList<>(
                        List.of(qemu, "-cpu", "neoverse-n1", "-L", path("usr"), path(program)));
        command.addAll(List.of(arguments));
        return command;
    }

    /// Makes the absolute symbolic links under `relative` point into this root. Idempotent.
    public void relativizeLinks(String relative) throws IOException {
        try (var files = Files.walk(directory.resolve(relative))) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Path target = Files.readSymbolicLink(link);
                if (target.isAbsolute()) {
                    Files.delete(link);
                    Files.createSymbolicLink(
                            link,
                            link.getParent().relativize(Path.of(directory + target.toString())));
                }
            }
        }
    }
}
