// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import warren.linux.privilege.Credentials;
import warren.linux.privilege.SyscallFilter;

/// Turns a process that the agent has started as root into one with a user of its own, no
/// capabilities and a [SyscallFilter].
///
/// The process first opens its sockets and files, and calls [#enter] before it reads from the
/// network. It then owns no file and can write to none of Warren's directories, so it cannot leave
/// a link for the agent to follow. `docs/adr/0037-processes-drop-root.md` gives the reasons.
public final class Confinement {
    private static final System.Logger LOG = System.getLogger(Confinement.class.getName());
    private static final String ROLE_VARIABLE = "WARREN_ROLE";
    private static final String DIRECTORY_VARIABLE = "WARREN_ROLE_DIRECTORY";

    private final Role role;
    private final Path directory;

    /// Null if the process has to stay root, for the reason in `obstacle`.
    private final @Nullable Account account;

    private final String obstacle;

    private Confinement(Role role, Path directory, @Nullable Account account, String obstacle) {
        this.role = role;
        this.directory = directory;
        this.account = account;
        this.obstacle = obstacle;
    }

    /// The environment variables that ask a process to confine itself.
    ///
    /// @param directory root's directory with the files that only this process may read
    public static Map<String, String> variables(Role role, Path directory) {
        return Map.of(ROLE_VARIABLE, role.name(), DIRECTORY_VARIABLE, directory.toString());
    }

    /// Does the slow part in advance, so that a process that replaces another adds no pause.
    ///
    /// @return null if the agent did not start this process
    public static @Nullable Confinement prepare(Map<String, String> environment) {
        String name = environment.get(ROLE_VARIABLE);
        String directory = environment.get(DIRECTORY_VARIABLE);
        if (name == null || directory == null) {
            return null;
        }
        Role role = Role.valueOf(name);
        try {
            NeededFiles.keepReachable(role);
            Credentials.raiseThreadLimit();
            return new Confinement(role, Path.of(directory), Account.of(role), "");
        } catch (IOException e) {
            return new Confinement(role, Path.of(directory), null, String.valueOf(e.getMessage()));
        }
    }

    /// Gives up as much as this host allows, and leaves a [PrivilegeNote] about the rest. Call it
    /// once, on a platform thread.
    public void enter() {
        try {
            SyscallFilter.install();
        } catch (IOException e) {
            report(
                    "has no seccomp filter, so it can connect to Unix sockets that are open to all users ("
                            + e.getMessage()
                            + ")");
        }
        if (account == null) {
            report("runs as root, because " + obstacle);
            return;
        }
        try {
            Credentials.becomeGroup(account.gid());
            // The owner may give a file to its own group without CAP_CHOWN.
            Files.setAttribute(directory, "unix:gid", account.gid());
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x---"));
            Credentials.becomeUser(account.uid());
        } catch (FileSystemException e) {
            report("runs as root, because it cannot give its group access to " + e.getMessage());
        } catch (IOException e) {
            report(
                    "keeps root's privileges, because it cannot become user %s (%s); it needs CAP_SETUID, CAP_SETGID and, in a user namespace, a mapping for that user"
                            .formatted(account.uid(), e.getMessage()));
        }
    }

    /// Replaces any earlier note: for a process that stays root, the filter hardly matters.
    private void report(String shortfall) {
        String text = "the " + role + " process " + shortfall;
        LOG.log(System.Logger.Level.WARNING, "{0}", text);
        try {
            PrivilegeNote.write(directory, text);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.ERROR, "Cannot tell the agent that {0}: {1}", text, e);
        }
    }
}
