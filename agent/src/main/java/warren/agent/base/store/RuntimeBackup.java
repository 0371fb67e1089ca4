// SPDX-License-Identifier: Apache-2.0
package warren.agent.base.store;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import warren.control.ProblemException;

/// A directory that lasts as long as containers and the kernel's state do: until the host reboots
/// or the node is removed.
public record RuntimeBackup(StateDirectory directory) {
    private static final Logger LOG = System.getLogger(RuntimeBackup.class.getName());
    private static final String NAME = "backup";

    public static RuntimeBackup in(Path runDirectory) {
        return new RuntimeBackup(StateDirectory.open(runDirectory.resolve(NAME)));
    }

    public static void delete(Path runDirectory) throws IOException {
        StateDirectory.open(runDirectory).deleteSubdirectory(NAME);
    }

    /// Restores an optional state file that is missing or damaged, and keeps its copy current from
    /// now on.
    ///
    /// @param parser throws `IllegalArgumentException` for a damaged file
    /// @param afterDeletion what the operator has to do after deleting the file
    /// @throws ProblemException if the file is damaged and has no copy
    public void protect(
            StateDirectory state, String name, Function<byte[], ?> parser, String afterDeletion)
            throws IOException {
        byte[] content = state.read(name);
        String damage = content == null ? null : damage(content, parser);
        byte[] copy = directory.read(name);
        if ((content == null || damage != null) && copy != null && damage(copy, parser) == null) {
            content = copy;
            state.write(name, copy);
            LOG.log(Level.WARNING, "restored the missing or damaged {0}", state.path(name));
        } else if (damage != null) {
            throw new ProblemException(
                    StateProblems.optional(state.path(name), damage, "and " + afterDeletion), null);
        }
        state.mirror(name, content, directory);
    }

    private static @Nullable String damage(byte[] content, Function<byte[], ?> parser) {
        try {
            Object _ = parser.apply(content);
            return null;
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
