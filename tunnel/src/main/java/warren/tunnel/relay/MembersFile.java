// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.tunnel.uapi.DirectoryWatch;

/// The file that says who may use the relay. Whoever writes it replaces it by renaming, and removes
/// it to end the relay. A thread of its own reads it after each change.
final class MembersFile {
    private static final System.Logger LOG = System.getLogger(MembersFile.class.getName());

    /// A member's two lines have at most 240 characters.
    private static final int BYTES_MAX = Members.MAX * 240;

    private final Path file;
    private final EventFd changed;
    private volatile @Nullable Members members;

    /// What was read last, by whoever reads.
    private String text = "";

    private MembersFile(Path file, EventFd changed) {
        this.file = file;
        this.changed = changed;
    }

    /// @param changed signalled when the members are others
    /// @throws NoSuchFileException if there is no such file
    static MembersFile follow(Path directory, EventFd changed) throws IOException {
        MembersFile followed = new MembersFile(directory.resolve("members"), changed);
        DirectoryWatch watch = DirectoryWatch.of(directory);
        followed.members = followed.read(Members.NONE);
        Thread.ofPlatform().name("relay-members").daemon().start(() -> followed.follow(watch));
        return followed;
    }

    /// Who may use the relay at this moment; null once the file is gone.
    @Nullable Members members() {
        return members;
    }

    private void follow(DirectoryWatch watch) {
        try (watch) {
            for (Members now = members; now != null; now = members) {
                watch.await();
                members = read(now);
                changed.signal();
            }
        } catch (NoSuchFileException _) {
            LOG.log(System.Logger.Level.INFO, "Relay stopping: {0} was removed", file);
        } catch (IOException | InterruptedException e) {
            LOG.log(System.Logger.Level.ERROR, "Relay stopping: cannot read its members file", e);
        } finally {
            members = null;
            changed.signal();
        }
    }

    private Members read(Members before) throws IOException {
        String now;
        try (InputStream in = Files.newInputStream(file)) {
            now = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
        }
        if (now.equals(text)) { // another file of the directory has changed
            return before;
        }
        text = now;
        Members read = Members.parse(text.lines().toList(), before);
        LOG.log(
                read.skipped == 0 ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "Relay has read its members: members={0} skipped={1}",
                read.all.size(),
                read.skipped);
        return read;
    }
}
