// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.cluster.gossip.Gossip;
import warren.cluster.node.DroppedMember;
import warren.cluster.node.Member;

/// Reads and writes the [Absences]. The node can run without the file, so errors do not stop the
/// agent. Confined to the gossip loop.
final class AbsencesFile {
    private static final Logger LOG = System.getLogger(AbsencesFile.class.getName());

    /// The most that a crash takes from the durations.
    private static final long SAVE_NANOS = TimeUnit.HOURS.toNanos(1);

    private record Content(List<Member> absent, List<DroppedMember> dropped) {
        static final Content EMPTY = new Content(List.of(), List.of());
    }

    private final StateDirectory directory;
    private final Gossip gossip;
    private final LongSupplier clock;
    private Content saved = Content.EMPTY;
    private long savedNanos;

    AbsencesFile(StateDirectory directory, Gossip gossip, LongSupplier clock) {
        this.directory = directory;
        this.gossip = gossip;
        this.clock = clock;
        this.savedNanos = clock.getAsLong();
    }

    Absences read() {
        try {
            byte[] file = directory.read(NodeFiles.ABSENCES);
            return file == null ? Absences.NONE : Absences.parse(file, this::reportDamage);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "saved absences ignored reason={0}", e.getMessage());
            return Absences.NONE;
        }
    }

    private void reportDamage(int line) {
        LOG.log(
                Level.WARNING,
                "damaged line ignored file={0} line={1}",
                directory.path(NodeFiles.ABSENCES),
                Integer.toString(line));
    }

    /// Writes the file if a member has departed or returned since the last write.
    void saveIfChanged() {
        Content content = current();
        if (!content.equals(saved)) {
            write(content);
        }
    }

    void saveIfDue(long nowNanos) {
        if (nowNanos - savedNanos >= SAVE_NANOS) {
            save();
        }
    }

    /// Writes the current durations.
    void save() {
        savedNanos = clock.getAsLong();
        write(current());
    }

    private Content current() {
        return new Content(gossip.absentMembers(), gossip.droppedMembers());
    }

    private void write(Content content) {
        byte[] file = Absences.of(content.absent, content.dropped, clock.getAsLong()).encode();
        try {
            if (file.length == 0) {
                directory.delete(NodeFiles.ABSENCES);
            } else {
                directory.write(NodeFiles.ABSENCES, file);
            }
            saved = content;
        } catch (IOException e) { // `status` reports the problem with the state directory
            LOG.log(Level.DEBUG, "absences not saved reason={0}", e.getMessage());
        }
    }
}
