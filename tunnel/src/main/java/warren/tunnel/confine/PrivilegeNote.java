// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import warren.tunnel.files.ServiceFiles;

/// The file in which a process tells `warren doctor` why it is not fully confined. The process
/// writes the note while it is still root, and holds a lock on it for as long as it runs.
public final class PrivilegeNote {
    private static final String FILE = "privileges";

    /// Keeps the channels reachable, because closing a channel would release its lock.
    private static final List<FileChannel> LOCKED = new CopyOnWriteArrayList<>();

    private PrivilegeNote() {}

    static void write(Path directory, String text) throws IOException {
        ServiceFiles.replace(directory, FILE, text);
        FileChannel channel = FileChannel.open(directory.resolve(FILE), StandardOpenOption.READ);
        LOCKED.add(channel);
        var _ = channel.lock(0, Long.MAX_VALUE, true);
    }

    /// The notes of all running processes, each a sentence.
    public static List<String> readAll(Path runDirectory) throws IOException {
        List<String> notes = new ArrayList<>();
        for (Role role : Role.values()) {
            Path file = runDirectory.resolve(role.toString()).resolve(FILE);
            Optional<ProcessHandle> process = ServiceFiles.lockHolder(file);
            if (process.isPresent()) {
                notes.add(
                        "%s; once that is fixed, restart the agent and run `kill %s`"
                                .formatted(Files.readString(file), process.get().pid()));
            }
        }
        return notes;
    }
}
