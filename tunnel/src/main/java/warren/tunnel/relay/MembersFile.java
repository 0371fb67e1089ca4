// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.relay;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import warren.linux.EventFd;
import warren.tunnel.files.SettingsWatch;

/// The file that says who may use the relay. A thread of its own reads the file after each change.
final class MembersFile {
    private static final System.Logger LOG = System.getLogger(MembersFile.class.getName());

    private final SettingsWatch watch;
    private final EventFd changed;
    private volatile @Nullable Members members;
    private volatile boolean removed;

    private MembersFile(SettingsWatch watch, EventFd changed) {
        this.watch = watch;
        this.changed = changed;
    }

    /// @param changed signalled when the members have changed
    /// @throws NoSuchFileException if there is no such file
    static MembersFile follow(Path directory, EventFd changed) throws IOException {
        MembersFile followed = new MembersFile(SettingsWatch.open(directory, "members"), changed);
        followed.members = followed.parse(Members.NONE);
        Thread.ofPlatform().name("relay-members").daemon().start(followed::followChanges);
        return followed;
    }

    /// Who may use the relay at this moment; null once the relay must stop.
    @Nullable Members members() {
        return members;
    }

    /// Whether the relay stops because it is no longer needed, and not because of an error.
    boolean wasRemoved() {
        return removed;
    }

    private void followChanges() {
        try (watch) {
            while (true) {
                watch.awaitChange();
                members = parse(Objects.requireNonNull(members));
                changed.signal();
            }
        } catch (NoSuchFileException _) {
            removed = true;
            LOG.log(System.Logger.Level.INFO, "Relay stopping: {0} was removed", watch.file());
        } catch (IOException | InterruptedException e) {
            LOG.log(System.Logger.Level.ERROR, "Relay stopping: cannot read its members file", e);
        } finally {
            members = null;
            changed.signal();
        }
    }

    private Members parse(Members before) {
        Members read = Members.parse(watch.text().lines().toList(), before);
        LOG.log(
                read.skipped == 0 ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                "Relay has read its members: members={0} skipped={1}",
                read.all.size(),
                read.skipped);
        return read;
    }
}
