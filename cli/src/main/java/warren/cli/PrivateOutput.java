// SPDX-License-Identifier: Apache-2.0
package warren.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import warren.control.Diagnosis;
import warren.control.RefusedException;

/// Keeps other users from reading a file to which the shell has redirected a secret.
final class PrivateOutput {
    private static final Set<PosixFilePermission> MODE_600 =
            PosixFilePermissions.fromString("rw-------");

    private PrivateOutput() {}

    /// Gives a regular file mode 600. Terminals, pipes and devices stay as they are.
    ///
    /// @param descriptor a link in `/proc/self/fd`, which leads to the open file even after a
    ///     rename
    /// @throws RefusedException if other users might still read the file
    static void require(Path descriptor) throws RefusedException {
        try {
            var file = Files.readAttributes(descriptor, PosixFileAttributes.class);
            if (!file.isRegularFile() || file.permissions().equals(MODE_600)) {
                return;
            }
            Files.setPosixFilePermissions(descriptor, MODE_600);
            // Some file systems, such as FAT, can ignore the change without an error.
            if (!Files.getPosixFilePermissions(descriptor).equals(MODE_600)) {
                throw refusal("its file system ignores the change");
            }
        } catch (RefusedException e) {
            throw e;
        } catch (IOException e) {
            throw refusal(String.valueOf(e.getMessage()));
        }
    }

    private static RefusedException refusal(String reason) {
        return Diagnosis.of("cannot give the output file mode 600, so no secret was printed")
                .because(reason)
                .fix(
                        "redirect the output to a file that you own, on a file system with Unix permissions")
                .refusal();
    }
}
