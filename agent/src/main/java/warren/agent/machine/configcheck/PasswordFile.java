// SPDX-License-Identifier: Apache-2.0
package warren.agent.machine.configcheck;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;
import warren.agent.base.problem.ProblemCode;
import warren.control.Diagnosis;
import warren.control.text.ShellText;

/// Keeps other users from reading a proxy's password in `agent.conf`.
final class PasswordFile {
    private static final Logger LOG = System.getLogger(PasswordFile.class.getName());

    private PasswordFile() {}

    /// A failure does not stop the agent: that would cut off the node, and hide nothing.
    static void makePrivate(Path file, ConfigCheck content) {
        if (isExposed(file, content)) {
            try {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
                LOG.log(Level.INFO, "gave {0} mode 600, because it holds a password", file);
            } catch (IOException e) {
                LOG.log(Level.WARNING, "settings not made private reason={0}", e.getMessage());
            }
        }
    }

    static @Nullable Diagnosis problem(Path file, ConfigCheck content) {
        return isExposed(file, content) ? readable(file) : null;
    }

    static Diagnosis readable(Path file) {
        return ProblemCode.PASSWORD_READABLE
                .of("other users can read the proxy's password in " + file)
                .fix(
                        "make the file private on this host",
                        "chmod 600 " + ShellText.quote(file.toString()));
    }

    private static boolean isExposed(Path file, ConfigCheck content) {
        try {
            return content.hasPassword()
                    && Files.getPosixFilePermissions(file).stream()
                            .anyMatch(
                                    it ->
                                            it == PosixFilePermission.GROUP_READ
                                                    || it == PosixFilePermission.OTHERS_READ);
        } catch (IOException _) { // the file has just been removed
            return false;
        }
    }
}
