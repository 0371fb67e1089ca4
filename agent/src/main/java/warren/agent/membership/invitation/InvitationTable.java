// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.invitation;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import warren.agent.base.store.NodeFiles;
import warren.agent.base.store.StateDirectory;
import warren.agent.base.store.StateFile;
import warren.agent.machine.host.Host;
import warren.cluster.join.InvitationId;
import warren.cluster.join.Redemption;
import warren.cluster.node.NodeId;
import warren.control.RefusedException;

/// The issued invitations and their expiry, backed by [InvitationsFile]s. Not thread-safe.
final class InvitationTable {

    /// At this limit, the oldest entry that is no longer open is dropped.
    private static final int MAX_ENTRIES = 1000;

    /// How long an entry stays listed after its expiry.
    private static final long RETENTION_SECONDS = Duration.ofDays(30).toSeconds();

    private final Host host;
    private final StateFile<List<IssuedInvitation>> adminFile;
    private final StateFile<List<IssuedInvitation>> workerFile;

    /// Expiry on the monotonic clock, which still applies if the wall clock goes back.
    private final Map<InvitationId, Long> deadlines = new HashMap<>();

    private List<IssuedInvitation> entries;

    InvitationTable(Host host, StateDirectory directory, NodeId issuer) throws IOException {
        this.host = host;
        this.adminFile = file(directory, NodeFiles.INVITATIONS, InvitationsFile.KIND, issuer);
        this.workerFile =
                file(directory, NodeFiles.WORKER_INVITATIONS, InvitationsFile.WORKER_KIND, issuer);
        this.entries =
                Stream.concat(
                                adminFile.loadUnlessDamaged().stream(),
                                workerFile.loadUnlessDamaged().stream())
                        .toList();
        entries.forEach(this::startTimer);
    }

    private static StateFile<List<IssuedInvitation>> file(
            StateDirectory directory, String name, int kind, NodeId issuer) {
        return new StateFile<>(
                directory,
                name,
                List.of(),
                it -> InvitationsFile.parse(kind, issuer, it),
                it -> InvitationsFile.encode(kind, issuer, it));
    }

    private static List<IssuedInvitation> select(List<IssuedInvitation> all, boolean forWorkers) {
        return all.stream().filter(it -> (it.limits() != null) == forWorkers).toList();
    }

    List<IssuedInvitation> entries() {
        return entries;
    }

    @Nullable IssuedInvitation find(InvitationId id) {
        return entries.stream().filter(it -> it.id().equals(id)).findAny().orElse(null);
    }

    void add(IssuedInvitation entry) throws IOException {
        List<IssuedInvitation> next = new ArrayList<>(entries);
        if (next.size() >= MAX_ENTRIES) {
            next.stream().filter(it -> it.denial() != null).findFirst().ifPresent(next::remove);
        }
        if (next.size() >= MAX_ENTRIES) {
            throw RefusedException.of(
                    "this node has " + MAX_ENTRIES + " open invitations", "revoke some");
        }
        next.add(entry);
        save(next);
        startTimer(entry);
    }

    /// Changes nothing if the file cannot be written.
    void replace(IssuedInvitation entry) throws IOException {
        save(entries.stream().map(it -> it.id().equals(entry.id()) ? entry : it).toList());
    }

    /// Permanently closes entries that have expired or predate an eviction, and drops old ones.
    void refresh(long evictions) {
        long now = host.instant().getEpochSecond();
        entries =
                entries.stream()
                        .filter(it -> now - it.expires() < RETENTION_SECONDS)
                        .map(it -> closeIfDue(it, now, evictions))
                        .toList();
        adminFile.trySave(select(entries, false));
        workerFile.trySave(select(entries, true));
    }

    private IssuedInvitation closeIfDue(IssuedInvitation entry, long now, long evictions) {
        if (entry.closed() != null) {
            return entry;
        }
        long deadline = Objects.requireNonNull(deadlines.get(entry.id()));
        if (now >= entry.expires() || host.nanoTime() - deadline >= 0) {
            return entry.close(Redemption.Denied.EXPIRED);
        }
        return entry.evictions() == evictions ? entry : entry.close(Redemption.Denied.CANCELLED);
    }

    private void startTimer(IssuedInvitation entry) {
        long left = entry.expires() - Math.max(entry.created(), host.instant().getEpochSecond());
        deadlines.put(entry.id(), host.nanoTime() + TimeUnit.SECONDS.toNanos(left));
    }

    private void save(List<IssuedInvitation> next) throws IOException {
        adminFile.save(select(next, false));
        workerFile.save(select(next, true));
        entries = next;

        deadlines.keySet().retainAll(Set.copyOf(next.stream().map(IssuedInvitation::id).toList()));
    }
}
